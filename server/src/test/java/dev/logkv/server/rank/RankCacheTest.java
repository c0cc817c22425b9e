package dev.logkv.server.rank;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Effort;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.StoreCommitter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what queries read, and that the trees stay exact within any budget. */
@Tag("slow")
@Tag("portable")
class RankCacheTest {
    private static final int SIZE = 70_000;

    private final LogKV store = LogKV.inMemory();
    private final Overlay overlay = new Overlay(store, Long.MAX_VALUE);
    private final List<Long> model = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(Effort.seed(1));

    @BeforeEach
    void fill() {
        overlay.begin();
        for (long key = 1; key <= SIZE; key++) {
            model.add(key << 20);
            overlay.bucket("scores").put(Bytes.ofLong(key << 20), Bytes.EMPTY);
        }
        commit();
    }

    @AfterEach
    void close() {
        overlay.drain();
        store.close();
    }

    /** The budgets hold all key lists, some, and only a tree that has shrunk twice. */
    @ParameterizedTest
    @ValueSource(ints = {4 << 20, 300 << 10, 70 << 10})
    void queries_betweenChanges_readOneLeafWithinTheBudget(int budget) {
        var cache = new RankCache(budget);
        var index = new RankIndex(cache, overlay);
        IntStream.range(0, SIZE / 100).forEach(i -> assertRank(index, overlay, 100 * i));

        for (int step = 0; step < 1500; step++) {
            change(index, model.get(step % 2 == 0 ? 5000 : random.nextInt(SIZE)), -1);
            change(index, (random.nextLong(SIZE) << 20) + step + 1, 1);
            commit();

            overlay.budget().limitReads(2000);
            assertRank(index, overlay, random.nextInt(SIZE));
            assertThat(cache.bytes()).isBetween(1L, (long) budget);
        }
    }

    @Test
    void manySmallSets_beyondTheBudget_spareATreeThatIsInUse() {
        var index = new RankIndex(new RankCache(256 << 10), overlay);
        for (long id = 2; id < 2000; id++) {
            var small =
                    new KeyRanks(
                            index, overlay, id, 1, (on, range) -> on.bucket("scores").scan(range));
            assertThat(small.countBefore(Bytes.ofLong(1))).isZero();
            assertRank(index, overlay, SIZE / 2);
            overlay.budget().limitReads(200);
        }
    }

    /** Each set would need 16 KB at the finest level, and the trees may take half of the budget. */
    @Test
    void manySets_beyondTheBudget_readLittleMore_andOneThatStaysBusyRecovers() {
        var index = new RankIndex(new RankCache(256 << 10), overlay);
        int size = 12_000;
        model.subList(size, SIZE).clear();
        overlay.bucket("scores").deleteRange(Range.from(Bytes.ofLong((size + 1L) << 20)));
        commit();
        IntConsumer queryAny =
                _ -> assertRank(index, overlay, 1 + random.nextInt(30), random.nextInt(size));
        IntStream.range(0, 500).forEach(queryAny);

        overlay.budget().limitReads(500 * 600);
        IntStream.range(0, 500).forEach(queryAny);

        overlay.budget().limitReads(Long.MAX_VALUE);
        IntStream.range(0, 3_000).forEach(_ -> assertRank(index, overlay, random.nextInt(size)));
        overlay.budget().limitReads(500 * 80);
        IntStream.range(0, 500).forEach(_ -> assertRank(index, overlay, random.nextInt(size)));
    }

    @Test
    void tree_thatIsRefinedByQueriesOfOneRank_stillCountsAsBuilt() {
        var index = new RankIndex(new RankCache(32 << 10), overlay);
        IntStream.range(0, 100).forEach(i -> assertRank(index, overlay, SIZE / 100 * i));
        assertThat(index.hasTree(1)).isTrue();

        IntStream.range(0, 3_000).forEach(_ -> assertRank(index, overlay, SIZE / 2));

        assertThat(index.hasTree(1)).isTrue();
    }

    @Test
    void query_whoseTreeDoesNotFit_countsInTheStore() {
        var cache = new RankCache(1024);

        assertRank(new RankIndex(cache, overlay), overlay, SIZE / 2);

        assertThat(cache.bytes()).isZero();
    }

    @Test
    void frozenView_afterAChange_repeatsItsResultsWithoutReadsAndCountsOthers() {
        var index = new RankIndex(new RankCache(4 << 20), overlay);
        assertRank(index, overlay, 30_000);
        RankView view = index.frozen();
        Overlay frozen = overlay.freeze();
        change(index, 1, 1);
        commit();
        model.removeFirst();

        assertRank(view, frozen, 20_000);
        frozen.budget().limitReads(0);
        assertRank(view, frozen, 30_000);
        frozen.drain();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 15_000})
    void rollback_ofChangesBeforeTheFirstQuery_restoresTheRanks(int changes) {
        var index = new RankIndex(new RankCache(4 << 20), overlay);
        IntStream.rangeClosed(1, changes).forEach(key -> change(index, key, 1));
        assertRank(index, overlay, 40_000);

        overlay.rollBack();
        model.subList(0, changes).clear();

        assertThat(index.hasTree(1)).isEqualTo(changes == 10);
        assertRank(index, overlay, 40_000);
    }

    private void change(RankIndex index, long key, int change) {
        int at = Collections.binarySearch(model, key);
        if (change > 0) {
            model.add(~at, key);
            overlay.bucket("scores").put(Bytes.ofLong(key), Bytes.EMPTY);
        } else {
            model.remove(at);
            overlay.bucket("scores").delete(Bytes.ofLong(key));
        }
        index.count(1, Bytes.ofLong(key), change);
    }

    private void assertRank(RankView view, Overlay source, int rank) {
        assertRank(view, source, 1, rank);
    }

    private void assertRank(RankView view, Overlay source, long id, int rank) {
        var ranks =
                new KeyRanks(
                        view,
                        source,
                        id,
                        model.size(),
                        (on, range) -> on.bucket("scores").scan(range));
        assertThat(ranks.countBefore(Bytes.ofLong(model.get(rank)))).isEqualTo(rank);
        assertThat(ranks.keyAt(rank)).isEqualTo(Bytes.ofLong(model.get(rank)));
    }

    private void commit() {
        overlay.release();
        new StoreCommitter(store, Durability.BUFFERED).commit(overlay.drain()).join();
        overlay.begin();
    }
}
