package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that deleted large values leave a server's disk without a manual compaction. */
class ReclamationTest extends StoreFailureSuite {
    private static final int KEYS = 200;
    private static final int VALUE_BYTES = 30_000;

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "DEL"})
    void diskBytes_afterADeletionWhileWritesContinue_shrink(String deletion) {
        storeOptions.segmentBytes(256 << 10); // the space bound's constant is a few segments
        start(false);
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(1).nextBytes(value);
        for (int key = 0; key < KEYS; key++) {
            assertThat(client.call("SET", key, Text.of(value))).isEqualTo("+OK");
        }
        assertThat(field("store_reclaimable_bytes")).isLessThan(KEYS * VALUE_BYTES / 2);
        assertThat(field("store_disk_bytes")).isGreaterThan(KEYS * VALUE_BYTES);

        Stream<Integer> keys = IntStream.range(0, deletion.equals("DEL") ? KEYS : 0).boxed();
        assertThat(client.call(Stream.concat(Stream.of(deletion), keys).toArray()))
                .isIn("+OK", ":" + KEYS);

        client.runUntil("INCR heartbeat", _ -> field("store_disk_bytes") < KEYS * VALUE_BYTES / 2);
    }

    private long field(String name) {
        Matcher field = Pattern.compile(name + ":(\\d+)").matcher(client.run("INFO store"));
        assertThat(field.find()).as(name).isTrue();
        return Long.parseLong(field.group(1));
    }
}
