package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.testkit.model.RandomKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Model test of tables with random entries and settings. Lookups, scans and seeks must match a
 * sorted set.
 */
@Tag("slow")
@Tag("portable")
class TableModelTest {

    private static final int BUCKETS = 4;
    private static final int SEQUENCE_MAX = 1_000;
    private static final int QUESTIONS = 60;

    private final NavigableSet<Entry> model = new TreeSet<>();
    private final List<RangeDeletion> deletions = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void table_ofRandomEntries_answersAsTheModel(long round) throws IOException {
        long seed = Effort.seed(0) + round;
        SplittableRandom random = new SplittableRandom(seed);
        RandomKeys keys = new RandomKeys(seed);
        fill(random, keys);
        int batchBytes = random.nextBoolean() ? 256 : random.nextInt(256, 32 << 10);
        @Nullable BlockCompressor compressor =
                switch (random.nextInt(4)) {
                    case 0 -> new ZeroRuns();
                    case 1, 3 -> Compressors.of(Compression.LZ4);
                    case 2 -> random.nextBoolean() ? Compressors.of(Compression.ZSTD) : null;
                    default -> null;
                };
        try (TableFixture tables = new TableFixture()) {
            TableProperties written =
                    tables.write(
                            seed, TableFixture.settings(batchBytes, compressor), model, deletions);
            Table table = tables.open(seed);
            assertThat(table.properties()).isEqualTo(written);
            properties(written);
            table.verify();
            assertThat(table.rangeDeletions().all()).containsExactlyInAnyOrderElementsOf(deletions);
            Table scarce = tables.openScarce(seed);
            Table cached = tables.openCached(seed);
            for (int i = 0; i < QUESTIONS; i++) {
                finds(table, random, keys);
                findsLast(scarce, random, keys);
                scans(table, random, keys);
                seeks(table, random, keys);
                finds(cached, random, keys);
                seeks(i % 4 == 0 ? scarce : cached, random, keys);
            }
        }
    }

    private void fill(SplittableRandom random, RandomKeys keys) {
        int count = random.nextInt(2_000);
        for (int i = 0; i < count; i++) {
            BucketKey place = place(random, keys);
            long sequence = random.nextLong(SEQUENCE_MAX);
            Entry entry =
                    switch (random.nextInt(4)) {
                        case 0 -> Entry.delete(place.bucket(), place.key(), sequence);
                        case 1 ->
                                Entry.expiring(
                                        place.bucket(),
                                        place.key(),
                                        sequence,
                                        value(random),
                                        random.nextLong(1L << 50));
                        default -> Entry.put(place.bucket(), place.key(), sequence, value(random));
                    };
            model.add(entry);
        }
        for (int i = random.nextInt(5); i > 0 || (model.isEmpty() && deletions.isEmpty()); i--) {
            BucketKey from = place(random, keys);
            BucketKey to = place(random, keys);
            if (from.compareTo(to) < 0) {
                deletions.add(new RangeDeletion(from, to, random.nextLong(1, SEQUENCE_MAX)));
            }
        }
    }

    private static byte[] value(SplittableRandom random) {
        int bytes = random.nextInt(500) == 0 ? random.nextInt(100_000) : random.nextInt(150);
        byte[] value = new byte[bytes];
        if (random.nextBoolean()) {
            random.nextBytes(value);
        }
        return value;
    }

    private static BucketKey place(SplittableRandom random, RandomKeys keys) {
        return new BucketKey(random.nextInt(BUCKETS), keys.at(RandomKeys.draw(random)));
    }

    private void properties(TableProperties properties) {
        assertThat(properties.entries()).isEqualTo(model.size());
        assertThat(properties.rangeDeletions()).isEqualTo(deletions.size());
        List<BucketKey> places = new ArrayList<>();
        List<Long> sequences = new ArrayList<>();
        model.forEach(entry -> places.add(entry.place()));
        model.forEach(entry -> sequences.add(entry.sequence()));
        deletions.forEach(deletion -> places.addAll(List.of(deletion.from(), deletion.to())));
        deletions.forEach(deletion -> sequences.add(deletion.sequence()));
        places.sort(Comparator.naturalOrder());
        sequences.sort(Comparator.naturalOrder());
        assertThat(properties.first()).isEqualTo(places.getFirst());
        assertThat(properties.last()).isEqualTo(places.getLast());
        assertThat(properties.sequenceMin()).isEqualTo(sequences.getFirst());
        assertThat(properties.sequenceMax()).isEqualTo(sequences.getLast());
    }

    private void finds(Table table, SplittableRandom random, RandomKeys keys) {
        BucketKey place = place(random, keys);
        long sequenceMax = random.nextLong(SEQUENCE_MAX + 1);
        assertThat(TableFixture.find(table, place, sequenceMax))
                .isEqualTo(TableFixture.findVerified(table, place, sequenceMax))
                .isEqualTo(newest(place, sequenceMax));
    }

    /** Looks up mostly existing keys, so that {@code findLast} uses the index, not the locator. */
    private void findsLast(Table table, SplittableRandom random, RandomKeys keys) {
        List<Entry> entries = List.copyOf(model);
        boolean present = !entries.isEmpty() && random.nextInt(3) > 0;
        BucketKey place =
                present ? entries.get(random.nextInt(entries.size())).place() : place(random, keys);
        long sequenceMax = random.nextLong(SEQUENCE_MAX + 1);
        assertThat(TableFixture.findLast(table, place, sequenceMax))
                .isEqualTo(newest(place, sequenceMax));
    }

    private Optional<Entry> newest(BucketKey place, long sequenceMax) {
        return model.stream()
                .filter(entry -> entry.place().equals(place))
                .filter(entry -> entry.sequence() <= sequenceMax)
                .findFirst();
    }

    private void scans(Table table, SplittableRandom random, RandomKeys keys) {
        @Nullable BucketKey from = random.nextInt(4) == 0 ? null : place(random, keys);
        @Nullable BucketKey to = random.nextInt(4) == 0 ? null : place(random, keys);
        boolean reversed = random.nextBoolean();
        TableCursor cursor = table.cursor(from, to, reversed);
        assertThat(TableFixture.all(cursor)).isEqualTo(within(from, to, reversed));
        assertThat(cursor.next()).isFalse();
    }

    private List<Entry> within(@Nullable BucketKey from, @Nullable BucketKey to, boolean reversed) {
        NavigableSet<Entry> ordered = reversed ? model.descendingSet() : model;
        return ordered.stream()
                .filter(entry -> from == null || from.compareTo(entry.place()) <= 0)
                .filter(entry -> to == null || to.compareTo(entry.place()) > 0)
                .toList();
    }

    private void seeks(Table table, SplittableRandom random, RandomKeys keys) {
        @Nullable BucketKey from = random.nextBoolean() ? null : place(random, keys);
        @Nullable BucketKey to = random.nextBoolean() ? null : place(random, keys);
        boolean reversed = random.nextBoolean();
        TableCursor cursor = table.cursor(from, to, reversed);
        List<Entry> left = within(from, to, reversed);
        boolean more = true;
        while (more) {
            int next = 0;
            if (random.nextBoolean()) {
                BucketKey place = place(random, keys);
                while (next < left.size() && isPassed(left.get(next), place, reversed)) {
                    next++;
                }
                more = cursor.seek(place);
            } else {
                more = cursor.next();
            }
            assertThat(more).isEqualTo(next < left.size());
            if (more) {
                assertThat(Entry.of(cursor.operation(), cursor.sequence()))
                        .isEqualTo(left.get(next));
                left = left.subList(next + 1, left.size());
            }
        }
    }

    private static boolean isPassed(Entry entry, BucketKey place, boolean reversed) {
        int order = entry.place().compareTo(place);
        return reversed ? order >= 0 : order < 0;
    }
}
