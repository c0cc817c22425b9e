package dev.logkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
    private static final int CAPACITY = 1 << 20;
    private static final byte[] NONE = new byte[0];

    private final LongAdder hits = new LongAdder();
    private final BlockCache cache = new BlockCache(CAPACITY, hits);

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
    void get_whileOthersOverwriteTheRing_neverReturnsOtherBytes() {
        cache.limit(CAPACITY / 8);
        List<byte[]> blocks = IntStream.range(0, 60).mapToObj(BlockCacheTest::block).toList();
        List<CompletableFuture<Integer>> threads =
                IntStream.range(0, 4)
                        .mapToObj(
                                seed ->
                                        CompletableFuture.supplyAsync(
                                                () -> countWrong(seed, blocks),
                                                task -> Thread.ofPlatform().start(task)))
                        .toList();
        assertThat(threads).map(CompletableFuture::join).containsOnly(0);
        assertThat(hits.sum()).isPositive();
    }

    private int countWrong(int seed, List<byte[]> blocks) {
        SplittableRandom random = new SplittableRandom(seed);
        int wrong = 0;
        for (int i = 0; i < 100_000; i++) {
            int n = random.nextInt(blocks.size());
            byte[] found = cache.get(1, n, NONE);
            if (found == null) {
                cache.put(1, n, blocks.get(n), false);
            } else if (!Arrays.equals(found, blocks.get(n))) {
                wrong++;
            }
        }
        return wrong;
    }

    private static byte[] block(int n) {
        SplittableRandom random = new SplittableRandom(n);
        byte[] block = new byte[random.nextInt(1, 8_000)];
        random.nextBytes(block);
        return block;
    }
}
