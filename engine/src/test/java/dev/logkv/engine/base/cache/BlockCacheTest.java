package dev.logkv.engine.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.cache.BlockCache.Use;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockCacheTest {
    private static final int CAPACITY = 1 << 20;

    private final LongAdder hits = new LongAdder();
    private final BlockCache cache = new BlockCache(CAPACITY, hits);

    @Test
    void admits_oneOfManyLargeValues_isRare_butOneOfFewIsSoon() {
        var counting = new BlockCache(8 << 20, new LongAdder());
        counting.limit(8 << 20);
        for (int n = 0; !counting.isFull(); n++) {
            counting.put(0, n, block(n), Use.COPIED);
        }
        var keys = new SplittableRandom(1);
        IntToLongFunction hotAmong =
                count ->
                        keys.ints(4_000, 0, count)
                                .filter(key -> counting.admits(count, key, 30_000, 1, true))
                                .count();

        assertThat(hotAmong.applyAsLong(3_000)).isLessThan(5);
        assertThat(hotAmong.applyAsLong(50)).isGreaterThan(700);
    }

    @Test
    void admits_missesFarApart_countOnlyUntilTheCacheIsFull() {
        cache.limit(CAPACITY);
        LongPredicate isAdmitted =
                file -> {
                    assertThat(cache.admits(file, 0, 1, 1, true)).isFalse();
                    IntStream.range(1, 20)
                            .forEach(other -> cache.admits(file, other, CAPACITY / 20, 1, true));
                    return cache.admits(file, 0, 1, 1, true);
                };
        assertThat(isAdmitted.test(1)).isTrue();

        for (int n = 0; !cache.isFull(); n++) {
            cache.put(3, n, block(n), Use.COPIED);
        }

        assertThat(isAdmitted.test(2)).isFalse();
    }

    @Test
    void put_moreThanFits_keepsTheNewestWithinTheLimit() {
        cache.limit(CAPACITY);
        for (int n = 0; n < 2_000; n++) {
            cache.put(1, n, block(n), Use.COPIED);
            assertThat(get(cache, 1, n)).isEqualTo(block(n));
            assertThat(cache.bytes()).isLessThanOrEqualTo(CAPACITY);
        }
        assertThat(get(cache, 1, 0)).isNull();
        assertThat(get(cache, 1, 1_900)).isEqualTo(block(1_900));
        assertThat(get(cache, 2, 1_900)).isNull();
    }

    @Test
    void put_entryOfSeveralChunks_isStoredUpToAnEighthOfTheCache() {
        var large = new BlockCache(8 * CAPACITY, hits);
        large.limit(8 * CAPACITY);
        for (int n = 0; n < 40; n++) {
            byte[] entry = block(n, CAPACITY - 26_000 * n);
            large.put(1, n, entry, Use.COPIED);
            assertThat(get(large, 1, n)).isEqualTo(entry);
        }
        large.put(2, 0, new byte[CAPACITY + 1], Use.COPIED);

        assertThat(get(large, 2, 0)).isNull();
        assertThat(get(large, 1, 0)).isNull();
    }

    @Test
    void put_inTheSmallestCache_neverEvictsTheEntryItself() {
        cache.limit(CAPACITY / 8);
        for (int n = 0; n < 7; n++) {
            byte[] entry = block(n, BlockCache.SMALL_ENTRY_BYTES_MAX);
            cache.put(1, n, entry, Use.COPIED);
            assertThat(get(cache, 1, n)).isEqualTo(entry);
        }
    }

    @Test
    void limit_loweredAndRaised_freesAndStoresAgain() {
        cache.limit(CAPACITY);
        cache.put(1, 1, block(1), Use.COPIED);
        cache.limit(0);
        cache.put(1, 2, block(2), Use.COPIED);
        assertThat(cache.bytes()).isZero();
        assertThat(get(cache, 1, 1)).isNull();
        assertThat(get(cache, 1, 2)).isNull();

        cache.limit(CAPACITY);
        cache.put(1, 3, block(3), Use.COPIED);
        assertThat(get(cache, 1, 3)).isEqualTo(block(3));
    }

    @Test
    void get_prefetchedEntry_isAHitFromItsSecondUse() {
        cache.limit(CAPACITY);
        cache.put(1, 1, block(1), Use.PREFETCHED);
        assertThat(get(cache, 1, 1)).isEqualTo(block(1));
        assertThat(hits.sum()).isZero();
        assertThat(get(cache, 1, 1)).isEqualTo(block(1));
        assertThat(hits.sum()).isOne();
    }

    @Test
    void shared_afterItsEviction_staysReadable() {
        cache.limit(CAPACITY);
        var held = new ArrayList<MemorySegment>();
        for (int n = 0; n < 2_000; n++) {
            if (n % 100 == 0) {
                cache.put(2, n, block(n), Use.SHARED);
                held.add(Objects.requireNonNull(shared(cache, 2, n)));
            }
            cache.put(1, n, block(n), Use.COPIED);
        }

        assertThat(shared(cache, 2, 0)).isNull();
        assertThat(shared(cache, 3, 1_900)).isNull();
        assertThat(hits.sum()).isEqualTo(held.size());
        for (int i = 0; i < held.size(); i++) {
            assertThat(held.get(i).toArray(ValueLayout.JAVA_BYTE)).isEqualTo(block(100 * i));
        }
    }

    /** The smallest ring has one lane, and the other has two, with entries that exceed a chunk. */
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
            byte[] found = get(cache, 1, n);
            if (found == null) {
                cache.put(1, n, blocks.get(n), Use.COPIED);
            } else if (!Arrays.equals(found, blocks.get(n))) {
                wrong++;
            }
            if (i % 8 == 0 && blocks.get(n).length <= BlockCache.SMALL_ENTRY_BYTES_MAX) {
                MemorySegment shared = shared(cache, 2, n);
                if (shared == null) {
                    cache.put(2, n, blocks.get(n), Use.SHARED);
                } else if (!Arrays.equals(shared.toArray(ValueLayout.JAVA_BYTE), blocks.get(n))) {
                    wrong++;
                }
            }
        }
        return wrong;
    }

    private static byte @Nullable [] get(BlockCache cache, long file, long offset) {
        CacheEntry entry = cache.find(file, offset);
        if (entry == null) {
            return null;
        }
        byte[] copy = new byte[entry.bytes()];
        return entry.copy(0, copy, 0, copy.length) ? copy : null;
    }

    private static @Nullable MemorySegment shared(BlockCache cache, long file, long offset) {
        CacheEntry entry = cache.find(file, offset);
        return entry == null
                ? null
                : MemorySegment.ofArray(entry.array()).asSlice(entry.start(), entry.bytes());
    }

    @Test
    void copy_partOfALargeEntry_givesItsBytes_untilTheEviction() {
        var large = new BlockCache(8 * CAPACITY, hits);
        large.limit(8 * CAPACITY);
        byte[] bytes = block(1, 400_000);
        large.put(1, 0, bytes, Use.COPIED);
        CacheEntry entry = Objects.requireNonNull(large.find(1, 0));
        byte[] part = new byte[200_000];

        assertThat(entry.copy(150_000, part, 0, part.length)).isTrue();
        assertThat(part).isEqualTo(Arrays.copyOfRange(bytes, 150_000, 350_000));
        assertThat(entry.copy(250_000, part, 0, part.length)).isFalse();
        large.limit(0);
        assertThat(entry.copy(0, part, 0, 1)).isFalse();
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
