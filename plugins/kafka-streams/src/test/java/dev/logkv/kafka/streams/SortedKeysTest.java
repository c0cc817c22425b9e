package dev.logkv.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that keys are returned sorted, in a single pass only if they fit in memory. */
class SortedKeysTest {

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 900", "false, 900", "true, 1000000"})
    void keys_areSorted_inOnePassOnlyIfTheyFit(boolean isForward, long bytesMax) {
        Random random = new Random(5);
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            keys.add(new byte[1 + random.nextInt(300)]);
            random.nextBytes(keys.getLast());
        }
        TreeSet<byte[]> expected = new TreeSet<>(Arrays::compareUnsigned);
        expected.addAll(keys);
        AtomicInteger passes = new AtomicInteger();
        List<byte[]> sorted = new ArrayList<>();

        new SortedKeys(
                        sink -> {
                            passes.incrementAndGet();
                            keys.forEach(sink);
                        },
                        isForward,
                        bytesMax)
                .forEachRemaining(sorted::add);

        assertThat(sorted).containsExactlyElementsOf(isForward ? expected : expected.reversed());
        assertThat(passes.get() == 1).isEqualTo(bytesMax > 100_000);
    }
}
