package dev.logkv.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SkippingCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a memtable cursor skips to newer keys, and sorts only the scanned bucket. */
class TreeCursorTest {

    private static final long FIRST = 1_000;
    private static final int BUCKET = 2;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void skip_randomBounds_stopsAtTheFirstNewerKeyOrAtTheBound(long seed) {
        Random random = new Random(seed);
        TestKeys keys = TestKeys.shape(random);
        NavigableMap<BucketKey, Long> newest = new TreeMap<>();
        try (TestLog log = new TestLog(16 << 20);
                Memtable memtable = new Memtable(new MemtableMemory(0), log.bytes(), FIRST, 7)) {
            for (int round = 0; round < 120; round++) {
                for (int i = random.nextInt(round % 30 == 0 ? 3_000 : 8); i >= 0; i--) {
                    BucketKey key = new BucketKey(BUCKET, keys.next(random));
                    put(log, memtable, key.bucket(), key.key());
                    newest.put(key, memtable.lastSequence());
                }
                assertSkips(random, keys, memtable, newest);
                assertThat(count(memtable)).isEqualTo(newest.size());
            }
        }
    }

    /** The bytes that a node keeps of its first key decide where every seek in it ends. */
    @Test
    void verifiedSeek_inANodeThatAnUnverifiedOneHasRead_verifiesItsKeysOnce() {
        List<Integer> verified = new ArrayList<>();
        LogVerifier verifier =
                new LogVerifier() {
                    @Override
                    public void verify(int number, IntToLongFunction offsets, boolean withValue) {
                        verified.add(number);
                    }

                    @Override
                    public boolean readCopy(int number, long offset, int bytesMax, Operation view) {
                        return false;
                    }
                };
        try (TestLog log = new TestLog(1 << 20);
                Memtable memtable = new Memtable(new MemtableMemory(0), log.bytes(), FIRST, 7)) {
            for (byte i = 0; i < 20; i++) {
                put(log, memtable, BUCKET, new byte[] {1, i});
            }
            KeyRange range = new KeyRange(BUCKET, new byte[] {1, 10}, null, false);
            List<Boolean> usedFirst = new ArrayList<>();
            // The third seek is the first that keeps key bytes in the node.
            for (int scan = 0; scan < 5; scan++) {
                verified.clear();
                var cursor = memtable.scan(range, Long.MAX_VALUE, scan < 3 ? null : verifier);
                assertThat(Objects.requireNonNull(cursor).next()).isTrue();
                usedFirst.add(verified.contains(0));
            }
            assertThat(usedFirst).endsWith(false, true, false);
        }
    }

    private static void assertSkips(
            Random random, TestKeys keys, Memtable memtable, NavigableMap<BucketKey, Long> newest) {
        boolean reversed = random.nextBoolean();
        KeyRange range =
                new KeyRange(
                        BUCKET,
                        random.nextBoolean() ? null : keys.next(random),
                        random.nextBoolean() ? null : keys.next(random),
                        reversed);
        List<BucketKey> expected =
                (reversed ? newest.descendingMap() : newest)
                        .keySet().stream().filter(range::contains).toList();
        SkippingCursor cursor = Objects.requireNonNull(memtable.scan(range, Long.MAX_VALUE));
        int index = 0;
        for (int move = 0; move < 20; move++) {
            BucketKey bound =
                    random.nextInt(6) > 0
                            ? new BucketKey(BUCKET, keys.next(random))
                            : BucketKey.startOf(reversed ? BUCKET : BUCKET + 1);
            long upTo = memtable.lastSequence() - random.nextInt(1 << random.nextInt(13));
            boolean skips = move == 0 || bound.isAheadOf(cursor.operation(), reversed);
            index += skips ? 0 : 1;
            while (skips
                    && index < expected.size()
                    && (bound.compareTo(expected.get(index)) > 0) != reversed
                    && Objects.requireNonNull(newest.get(expected.get(index))) <= upTo) {
                index++;
            }
            assertThat(skips ? cursor.skip(bound, upTo) : cursor.next())
                    .isEqualTo(index < expected.size());
            if (index == expected.size()) {
                return;
            }
            assertThat(BucketKey.of(cursor.operation())).isEqualTo(expected.get(index));
            assertThat(cursor.sequence()).isEqualTo(newest.get(expected.get(index)));
        }
    }

    @Test
    void scan_oneBucket_leavesTheOthersUnsorted() {
        try (TestLog log = new TestLog(1 << 20);
                Memtable memtable = new Memtable(new MemtableMemory(0), log.bytes(), FIRST, 7)) {
            for (int i = 0; i < 20_000; i++) {
                put(
                        log,
                        memtable,
                        i == 9_000 ? BUCKET : 1,
                        ByteBuffer.allocate(4).putInt(i).array());
            }
            long unsorted = memtable.memoryBytes();

            assertThat(count(memtable)).isEqualTo(1);
            assertThat(memtable.memoryBytes() - unsorted).isBetween(1L, 200L);

            memtable.scan(new KeyRange(1, null, null, false), Long.MAX_VALUE);
            assertThat(memtable.memoryBytes() - unsorted).isBetween(8 * 20_000L, 12 * 20_000L);
        }
    }

    private static double count(Memtable memtable) {
        return memtable.estimateKeys(BucketKey.startOf(BUCKET), BucketKey.endOf(BUCKET), null);
    }

    private static void put(TestLog log, Memtable memtable, int bucket, byte[] key) {
        long from = log.end();
        log.put(bucket, key, new byte[0]);
        memtable.index(from, log.end());
    }
}
