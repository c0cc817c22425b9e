package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.entry.BucketKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how skip hints are combined, evicted and forked, and how their memory is counted. */
class SkipHintsTest {

    private static final long BUDGET = 1 << 20;
    private static final long LIMIT = BUDGET / 32;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void with_overlappingGaps_keepsTheNewestOfEachKey(long seed) {
        Random random = new Random(seed);
        Gaps gaps = Gaps.NONE;
        long[] newest = new long[100];
        for (int i = 0; i < 300; i++) {
            int from = random.nextInt(90);
            int to = from + random.nextInt(10);
            long sequence = 1 + i / 4 + random.nextInt(20);
            gaps = gaps.with(gap(from, to, sequence, 1));
            for (int key = 0; key < newest.length; key++) {
                newest[key] = Math.max(newest[key], from <= key && key < to ? sequence : 0);
                assertThat(sequenceAt(gaps, key)).isEqualTo(newest[key]);
            }
        }
        assertThat(gaps.with(gap(0, 100, 1_000, 1)).bytes()).isEqualTo(gap(0, 1, 1, 1).bytes());
    }

    @Test
    void add_beyondTheLimit_evictsSmallGapsAndThoseLongUnused() {
        SkipHints hints = new SkipHints(BUDGET);
        hints.add(gap(0, 1, 7, 10_000));
        for (int i = 1; i < 500; i++) {
            hints.add(gap(i, i + 1, 7, 20));
            assertThat(hints.bytes()).isLessThanOrEqualTo(LIMIT);
        }
        assertThat(sequenceAt(hints.gaps(), 0)).isEqualTo(7);

        for (int i = 500; i < 2_000; i++) {
            hints.add(gap(i, i + 1, 7, 20));
        }
        assertThat(sequenceAt(hints.gaps(), 0)).isZero();
    }

    @Test
    void fork_laterGaps_reachTheStoreButNotOlderForks() {
        SkipHints hints = new SkipHints(BUDGET);
        hints.add(gap(0, 10, 5, 20));
        SkipHints fork = hints.fork(hints.gaps());

        hints.add(gap(0, 20, 9, 20));
        fork.add(gap(0, 30, 6, 20));

        assertThat(sequenceAt(fork.gaps(), 15)).isEqualTo(6);
        assertThat(sequenceAt(hints.gaps(), 15)).isEqualTo(9);
        assertThat(sequenceAt(hints.gaps(), 25)).isEqualTo(6);
    }

    @Test
    void bytes_manyForks_areCountedAndBoundedUntilClosed() {
        SkipHints hints = new SkipHints(BUDGET);
        List<SkipHints> forks = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            forks.add(hints.fork(hints.gaps()));
        }
        for (int i = 0; i < 10_000; i++) {
            forks.get(i % forks.size()).add(gap(i, i + 1, 7, 20));
        }
        assertThat(hints.bytes() - hints.gaps().bytes()).isBetween(LIMIT / 4, 2 * LIMIT);

        forks.forEach(SkipHints::close);
        forks.getFirst().add(gap(0, 1, 7, 20));

        assertThat(hints.bytes()).isEqualTo(hints.gaps().bytes());
    }

    private static long sequenceAt(Gaps gaps, int key) {
        Gap gap = gaps.firstFrom(key(key), false);
        return gap == null || gap.from.compareTo(key(key)) > 0 ? 0 : gap.sequence;
    }

    private static Gap gap(int from, int to, long sequence, long entries) {
        return new Gap(key(from), key(to), sequence, Long.MIN_VALUE, entries);
    }

    private static BucketKey key(int number) {
        return new BucketKey(1, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }
}
