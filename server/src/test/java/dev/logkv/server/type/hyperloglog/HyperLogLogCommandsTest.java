package dev.logkv.server.type.hyperloglog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests sketches. The counts and checksums are those of Redis 7.2. */
class HyperLogLogCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @CsvSource({
        "3, 3, 27, 2665104290",
        "1500, 1496, 2706, 2067447096",
        "2000, 2005, 12304, 175623486",
        "20000, 19865, 12304, 4253039146"
    })
    void pfadd_sparseOrDense_writesTheBytesOfRedis(int elements, int count, int bytes, long crc) {
        server.expect(add(elements), ":1");
        server.expect("PFCOUNT k", ":" + count);
        server.expect("STRLEN k", ":" + bytes);
        var checksum = new CRC32();
        checksum.update(Text.bytes(server.run("GET k")));
        assertThat(checksum.getValue()).isEqualTo(crc);
        server.expect("PFMERGE copy k", "+OK");
        server.expect("PFCOUNT copy none", ":" + count);
    }

    @Test
    void pfmerge_ofBothEncodings_countsTheUnionAndKeepsTheDeadline() {
        Transcript.expect(
                server,
                """
                PFADD a x y => :1
                PFADD b y z => :1
                PFDEBUG DECODE a => Z:14932 v:3,1 Z:1441 v:2,1 z:9
                PFDEBUG TODENSE b => :1
                PFCOUNT a b none => :3
                EXPIRE a 100 => :1
                PFMERGE a b => +OK
                PFDEBUG ENCODING a => +dense
                PFCOUNT a => :3
                TTL a => :100
                SET text HYLL => +OK
                PFMERGE a text => -WRONGTYPE Key is not a valid HyperLogLog string value.
                PFADD huge => :1
                SETRANGE huge 1000000 x => :1000001
                PFCOUNT huge => -INVALIDOBJ Corrupted HLL object detected
                """);
    }

    @Test
    void pfadd_reportsOnlyChanges() {
        Transcript.expectEvents(
                server,
                """
                PFADD k => [pfadd k]
                PFADD k a => [pfadd k]
                PFADD k a => []
                PFMERGE k => [pfadd k]
                """);
    }

    @Test
    void pfcount_whileWritesArePaused_leavesTheCacheStale() {
        server.run("PFADD k a");
        server.expect("CLIENT PAUSE 100000 WRITE", "+OK");
        server.expect("PFCOUNT k", ":1");
        server.expect("GETBIT k 120", ":1");
        server.expect("CLIENT UNPAUSE", "+OK");
        server.expect("PFCOUNT k", ":1");
        server.expect("GETBIT k 120", ":0");
    }

    @Test
    void commands_onACorruptSketch_replyOrNameTheCorruption() {
        var random = new Random(3);
        server.run(add(20));
        byte[] intact = Text.bytes(server.run("GET k"));
        for (int i = 0; i < 200; i++) {
            byte[] bytes = Arrays.copyOf(intact, intact.length + random.nextInt(-1, 2));
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            server.client().call("SET", "k", bytes);
            assertThat(server.run(i % 2 == 0 ? "PFCOUNT k" : "PFADD k " + i))
                    .matches(":\\d+|-(INVALIDOBJ|WRONGTYPE) .*");
        }
    }

    private static String add(int elements) {
        return IntStream.range(0, elements)
                .mapToObj(i -> " item-" + i)
                .collect(Collectors.joining("", "PFADD k", ""));
    }
}
