package dev.logkv.engine.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockCacheTest {
    private static final int CAPACITY = 1 << 20;
    private static final byte[] NONE = new byte[0];

    private final LongAdder hits = new LongAdder();
    private final BlockCache cache = new BlockCache(CAPACITY, hits);

    @Test
    void isHot_oneOfManyLargeValues_isRare_butOneOfFewIsSoon() {
        var counting = new BlockCache(8 << 20, new LongAdder());
        counting.limit(8 << 20);
        var keys = new SplittableRandom(1);
        IntToLongFunction hotAmong =
                count ->
                        keys.ints(4_000, 0, count)
                                .filter(key -> counting.isHot(count, key, 30_000))
                                .count();

        assertThat(hotAmong.applyAsLong(3_000)).isLessThan(5);
        assertThat(hotAmong.applyAsLong(50)).isGreaterThan(700);
    }

    @Test
    void isHotOrFits_missesFarApart_countOnlyUntilTheCacheIsFull() {
        cache.limit(CAPACITY);
        LongPredicate isAdmitted =
                file -> {
                    boolean isHot = false;
                    for (int miss = 0; miss < 4; miss++) {
                        assertThat(isHot).isFalse();
                        isHot = cache.isHotOrFits(file, 0, CAPACITY);
                    }
                    return isHot;
                };
        assertThat(isAdmitted.test(1)).isTrue();

        for (int n = 0; !cache.isFull(); n++) {
            cache.put(3, n, block(n), false);
        }

        assertThat(isAdmitted.test(2)).isFalse();
    }

    @Test
    void put_moreThanFits_keepsTheNewestWithinTheLimit() {
        cache.limit(CAPACITY);
        for (int n = 0; n < 2_000; n++) {
            cache.put(1, n, block(n), false);
            assertThat(cache.get(1, n, NONE)).isEqualTo(block(n));
            assertThat(cache.bytes()).isLessThanOrEqualTo(CAPACITY);
        }
        assertThat(cache.get(1, 0, NONE)).isNull();
        assertThat(cache.get(1, 1_900, NONE)).isEqualTo(block(1_900));
        assertThat(cache.get(2, 1_900, NONE)).isNull();
    }

    @Test
    void put_entryOfSeveralChunks_isStoredUpToAnEighthOfTheCache() {
        var large = new BlockCache(8 * CAPACITY, hits);
        large.limit(8 * CAPACITY);
        for (int n = 0; n < 40; n++) {
            byte[] entry = block(n, CAPACITY - 26_000 * n);
            large.put(1, n, entry, false);
            assertThat(large.get(1, n, NONE)).isEqualTo(entry);
        }
        large.put(2, 0, new byte[CAPACITY + 1], false);

        assertThat(large.get(2, 0, NONE)).isNull();
        assertThat(large.get(1, 0, NONE)).isNull();
    }

    @Test
    void put_inTheSmallestCache_neverEvictsTheEntryItself() {
        cache.limit(CAPACITY / 8);
        for (int n = 0; n < 7; n++) {
            byte[] entry = block(n, BlockCache.SMALL_ENTRY_BYTES_MAX);
            cache.put(1, n, entry, false);
            assertThat(cache.get(1, n, NONE)).isEqualTo(entry);
        }
    }

    @Test
    void limit_loweredAndRaised_freesAndStoresAgain() {
        cache.limit(CAPACITY);
        cache.put(1, 1, block(1), false);
        cache.limit(0);
        cache.put(1, 2, block(2), false);
        assertThat(cache.bytes()).isZero();
        assertThat(cache.get(1, 1, NONE)).isNull();
        assertThat(cache.get(1, 2, NONE)).isNull();

        cache.limit(CAPACITY);
        cache.put(1, 3, block(3), false);
        assertThat(cache.get(1, 3, NONE)).isEqualTo(block(3));
    }

    @Test
    void get_prefetchedEntry_isAHitFromItsSecondUse() {
        cache.limit(CAPACITY);
        cache.put(1, 1, block(1), true);
        assertThat(cache.get(1, 1, NONE)).isEqualTo(block(1));
        assertThat(hits.sum()).isZero();
        assertThat(cache.get(1, 1, NONE)).isEqualTo(block(1));
        assertThat(hits.sum()).isOne();
    }

    @Test
    void shared_afterItsEviction_staysReadable() {
        cache.limit(CAPACITY);
        var held = new ArrayList<MemorySegment>();
        for (int n = 0; n < 2_000; n++) {
            if (n % 100 == 0) {
                cache.share(2, n, block(n));
                held.add(Objects.requireNonNull(cache.shared(2, n)));
            }
            cache.put(1, n, block(n), false);
        }

        assertThat(cache.shared(2, 0)).isNull();
        assertThat(cache.shared(3, 1_900)).isNull();
        assertThat(hits.sum()).isEqualTo(held.size());
        for (int i = 0; i < held.size(); i++) {
            assertThat(held.get(i).toArray(ValueLayout.JAVA_BYTE)).isEqualTo(block(100 * i));
        }
    }

    /** The smallest ring has one lane, and the other has two, with entries in several fragments. */
    @ParameterizedTest
    @CsvSource({"131072, 8000, 100000", "4194304, 300000, 3000"})
    void get_whileOthersOverwriteTheRing_neverReturnsOtherBytes(
            int capacity, int bytesMax, int gets) {
        var ring = new BlockCache(capacity, hits);
        ring.limit(capacity);
        List<byte[]> blocks =
                IntStream.range(0, 60)
                        .mapToObj(n -> block(n, new SplittableRandom(n).nextInt(1, bytesMax)))
                        .toList();
        List<CompletableFuture<Integer>> threads =
                IntStream.range(0, 4)
                        .mapToObj(seed ->
                                CompletableFuture.supplyAsync(
                                        () -> countWrong(ring, seed, blocks, gets),
                                        task -> Thread.ofPlatform().start(task)))
                        .toList();
        assertThat(threads).map(CompletableFuture::join).containsOnly(0);
        assertThat(hits.sum()).isPositive();
    }

    private static int countWrong(BlockCache cache, int seed, List<byte[]> blocks, int gets) {
        SplittableRandom random = new SplittableRandom(seed);
        int wrong = 0;
        for (int i = 0; i < gets; i++) {
            int n = random.nextInt(blocks.size());
            byte[] found = cache.get(1, n, NONE);
            if (found == null) {
                cache.put(1, n, blocks.get(n), false);
            } else if (!Arrays.equals(found, blocks.get(n))) {
                wrong++;
            }
            if (i % 8 == 0 && blocks.get(n).length <= BlockCache.SMALL_ENTRY_BYTES_MAX) {
                MemorySegment shared = cache.shared(2, n);
                if (shared == null) {
                    cache.share(2, n, blocks.get(n));
                } else if (!Arrays.equals(shared.toArray(ValueLayout.JAVA_BYTE), blocks.get(n))) {
                    wrong++;
                }
            }
        }
        return wrong;
    }

    private static byte[] block(int n) {
        return block(n, new SplittableRandom(n).nextInt(1, 8_000));
    }

    private static byte[] block(int n, int length) {
        byte[] block = new byte[length];
        new SplittableRandom(n).nextBytes(block);
        return block;
    }
}
