package dev.logkv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the overlay with a sorted map, under nested savepoints and commits. */
@Tag("slow")
@Tag("portable")
class OverlayTest {
    private static final byte[] ALPHABET = {0, 1, 'a', (byte) 0xff};

    private final LogKV store = LogKV.inMemory();
    private final Overlay overlay = new Overlay(store, 1 << 20);
    private final Committer committer = new StoreCommitter(store, Durability.BUFFERED);
    private TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

    /** Cells from earlier steps and rounds, which must stay valid. */
    private final TreeMap<byte[], Cell> cells = new TreeMap<>(Arrays::compareUnsigned);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void randomOperations_withSavepointsAndCommits_matchTheModel() {
        var random = new Random(Effort.seed(45));
        Budget budget = Budget.start(400);
        for (int round = 0; budget.allows(round); round++) {
            for (int command = random.nextInt(5); command > 0; command--) {
                savepoint(random, 0);
            }
            committer.commit(overlay.drain()).join();
            assertScan(Range.all());
        }
    }

    @Test
    void scan_afterManyPopsInOneRound_skipsTheirTombstones() {
        for (long i = 0; i < 4_000; i++) {
            store.bucket("b").put(Bytes.ofLong(i), Bytes.EMPTY);
        }
        overlay.begin();
        for (long i = 0; i < 2_000; i++) {
            assertThat(pop(Range.all())).isEqualTo(Bytes.ofLong(i));
            assertThat(pop(Range.all().reversed())).isEqualTo(Bytes.ofLong(3_999 - i));
            overlay.bucket("b").put(Bytes.ofLong(i / 2), Bytes.EMPTY);
            assertThat(pop(Range.all())).isEqualTo(Bytes.ofLong(i / 2));
        }
        overlay.release();

        assertThat(overlay.accesses()).isLessThan(6_000 * 10);
    }

    @Test
    void scan_thatReturnsToWritesWhichALongScanHasPassed_seesThem() {
        var large = new Overlay(store, Long.MAX_VALUE);
        BucketView view = large.bucket("b");
        large.begin();
        for (long i = 0; i < 20_000; i++) {
            view.scan(Range.from(Bytes.ofLong(i))).close();
            view.put(Bytes.ofLong(i / 2 * 2 + 1), Bytes.EMPTY);
            view.put(Bytes.ofLong(i / 2 * 2), Bytes.EMPTY);
        }
        view.deleteRange(Range.to(Bytes.ofLong(5)));

        try (Scan scan = view.scan(Range.all())) {
            for (long i = 5; i < 20_000; i++) {
                assertThat(scan.next()).isTrue();
                assertThat(scan.key()).isEqualTo(Bytes.ofLong(i));
            }
            assertThat(scan.next()).isFalse();
        }
        large.discardViews();
    }

    @Test
    void deleteFirst_amongPushesAndRollbacks_matchesTheModel() {
        var random = new Random(60);
        int rangeTombstones = 0;
        for (int round = 0; round < 60; round++) {
            Range queue = round % 2 == 0 ? Range.all() : Range.all().reversed();
            for (int command = random.nextInt(80); command > 0; command--) {
                var before = new TreeMap<>(model);
                overlay.begin();
                for (int i = model.size() < 100 ? 60 : random.nextInt(2); i > 0; i--) {
                    byte[] key = Bytes.ofLong(random.nextInt(400));
                    overlay.bucket("b").put(key, key);
                    model.put(key, key);
                }
                for (int i = random.nextInt(4); i > 0; i--) {
                    assertThat(popFirst(queue))
                            .isEqualTo(
                                    (queue.isReversed() ? model.reversed() : model)
                                            .pollFirstEntry()
                                            .getKey());
                }
                if (random.nextInt(5) == 0) {
                    overlay.rollBack();
                    model = before;
                } else {
                    overlay.release();
                }
            }
            assertScan(queue);
            Effects effects = overlay.drain();
            for (Effects.Changes changes : effects.buckets()) {
                rangeTombstones += changes.deletedRanges().size();
            }
            committer.commit(effects).join();
            assertScan(Range.all());
        }
        assertThat(rangeTombstones).isGreaterThan(20);
    }

    @Test
    void deleteFirst_manyTimesInOneRound_commitsOneRangeTombstone() {
        for (long i = 0; i < 1_000; i++) {
            store.bucket("b").put(Bytes.ofLong(i), Bytes.EMPTY);
        }
        overlay.begin();
        for (long i = 0; i < 900; i++) {
            assertThat(popFirst(Range.all())).isEqualTo(Bytes.ofLong(i));
        }
        overlay.release();

        Effects.Changes changes = overlay.drain().buckets().getFirst();
        assertThat(changes.writes()).isEmpty();
        assertThat(changes.deletedRanges()).hasSize(1);
    }

    @Test
    void getShared_readsTheStoreOncePerRound_andSeesPendingChanges() {
        byte[] key = {1};
        store.bucket("b").put(key, new byte[] {2});
        BucketView view = overlay.bucket("b");
        overlay.budget().limitReads(2);
        assertThat(view.getShared(key)).containsExactly(2);

        overlay.begin();
        view.put(key, new byte[] {3});
        assertThat(view.getShared(key)).containsExactly(3);
        view.deleteRange(Range.all());
        assertThat(view.getShared(key)).isNull();
        overlay.rollBack();
        assertThat(view.getShared(key)).containsExactly(2);

        overlay.drain();
        store.bucket("b").put(key, new byte[] {4});
        assertThat(overlay.bucket("b").getShared(key)).containsExactly(4);
    }

    @Test
    void get_inANestedCommand_readsTheStoreOncePerRound() {
        byte[] key = {1};
        store.bucket("b").put(key, new byte[] {1, 2, 3});
        overlay.begin();
        overlay.begin();
        assertThat(overlay.bucket("b").getStart(new Cell(key), 2)).containsExactly(1, 2);
        byte[] first = overlay.bucket("b").get(key);
        assertThat(first).containsExactly(1, 2, 3).isSameAs(overlay.bucket("b").get(key));
        overlay.rollBack();
        overlay.rollBack();
        overlay.drain();

        store.bucket("b").delete(key); // as on a follower
        overlay.begin();
        overlay.begin();
        assertThat(overlay.bucket("b").get(key)).isNull();
    }

    @Test
    void put_pastTheLimitOfTheOutermostSavepoint_abortsAndLeavesEarlierCommands() {
        BucketView bucket = overlay.bucket("b");
        overlay.begin();
        bucket.put(new byte[] {1}, new byte[600_000]);
        overlay.release();
        overlay.begin();
        bucket.put(new byte[] {2}, new byte[600_000]);
        overlay.begin();

        assertThatThrownBy(() -> bucket.put(new byte[] {3}, new byte[600_000]))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.abortsTransaction()).isTrue())
                .hasMessageContaining("1,048,576 bytes");
        overlay.rollBack();
        overlay.rollBack();

        assertThat(overlay.drain().buckets().getFirst().writes())
                .extracting(Write::key)
                .containsExactly(new byte[] {1});
    }

    @Test
    void put_ofOneKeyOverAndOver_countsItOnce() {
        overlay.begin();
        for (int i = 0; i < 100; i++) {
            overlay.begin();
            overlay.bucket("b").put(new byte[] {1}, new byte[100_000]);
            overlay.release();
        }
        overlay.release();

        assertThat(overlay.bytes()).isEqualTo(100_001 + Write.OVERHEAD_BYTES + 3); // and the name
    }

    @Test
    void get_ofAValueLargerThanTheLimit_isRefusedButTheKeyCanBeFound() {
        store.bucket("b").put(new byte[] {1}, new byte[2 << 20]);

        assertThatThrownBy(() -> overlay.bucket("b").get(new byte[] {1}))
                .hasMessageStartingWith("OOM a stored value");
        assertThat(overlay.bucket("b").contains(new byte[] {1})).isTrue();
    }

    private byte[] pop(Range range) {
        try (Scan scan = overlay.bucket("b").scan(range)) {
            assertThat(scan.next()).isTrue();
            overlay.bucket("b").delete(scan.key());
            return scan.key();
        }
    }

    private byte[] popFirst(Range range) {
        byte[] key;
        try (Scan scan = overlay.bucket("b").scan(range)) {
            assertThat(scan.next()).isTrue();
            key = scan.key();
        }
        overlay.bucket("b").deleteFirst(range, List.of(key));
        return key;
    }

    private void savepoint(Random random, int depth) {
        var before = new TreeMap<>(model);
        long bytes = overlay.bytes();
        overlay.begin();
        for (int step = random.nextInt(8); step > 0; step--) {
            step(random, depth);
        }
        if (random.nextInt(3) == 0) {
            overlay.rollBack();
            model = before;
            assertThat(overlay.bytes()).isEqualTo(bytes);
        } else {
            overlay.release();
        }
    }

    private void step(Random random, int depth) {
        BucketView bucket = overlay.bucket("b");
        byte[] key = key(random);
        Cell cell = random.nextBoolean() ? new Cell(key) : cells.computeIfAbsent(key, Cell::new);
        Range range =
                Range.of(
                        random.nextInt(8) == 0 ? null : key,
                        random.nextInt(8) == 0 ? null : key(random));
        switch (random.nextInt(depth < 3 ? 16 : 14)) {
            case 0 -> {
                bucket.deleteRange(range);
                model.keySet().removeIf(range::contains);
            }
            case 1, 2 -> {
                bucket.set(cell, null);
                model.remove(key);
            }
            case 3, 4 ->
                    assertThat(bucket.getStart(cell, Long.MAX_VALUE)).isEqualTo(model.get(key));
            case 9 -> {
                cells.put(key, bucket.plan(cell));
                overlay.readPlanned();
            }
            case 5 -> assertScan(range);
            case 6 -> assertScan(range.reversed());
            case 7, 8 -> {
                for (int i = 0; i < 3 && !model.isEmpty(); i++) {
                    Range all = key.length % 2 == 0 ? Range.all() : Range.all().reversed();
                    assertThat(pop(all))
                            .isEqualTo(
                                    (all.isReversed()
                                                    ? model.pollLastEntry()
                                                    : model.pollFirstEntry())
                                            .getKey());
                }
            }
            case 14, 15 -> savepoint(random, depth + 1);
            default -> {
                byte[] value = Bytes.ofLong(random.nextLong());
                bucket.set(cell, value);
                model.put(key, value);
            }
        }
    }

    private void assertScan(Range range) {
        var actual = new ArrayList<String>();
        try (Scan scan = overlay.bucket("b").scan(range)) {
            while (scan.next()) {
                actual.add(text(scan.key(), scan.value()));
            }
        }
        assertThat(actual)
                .as("%s", range)
                .isEqualTo(
                        (range.isReversed() ? model.descendingMap() : model)
                                .entrySet().stream()
                                        .filter(entry -> range.contains(entry.getKey()))
                                        .map(entry -> text(entry.getKey(), entry.getValue()))
                                        .toList());
    }

    private static String text(byte[] key, byte[] value) {
        return HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value);
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }
}
