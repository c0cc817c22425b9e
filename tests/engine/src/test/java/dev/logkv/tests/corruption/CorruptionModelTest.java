package dev.logkv.tests.corruption;

import static dev.logkv.tests.corruption.CorruptibleStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.Compressed;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A randomized model test that mixes bit flips with writes, bulk loads, deletions, snapshots,
 * compactions and restarts. Writes must always succeed. A read must match the model, or fail within
 * a range that the stats report as corrupt.
 */
@Tag("slow")
@Tag("portable")
class CorruptionModelTest {

    private static final long FIRST_SEED = Effort.seed(1);
    private static final int SEEDS = 2;
    private static final int STEPS = 120;
    private static final int KEYS = 200;
    private static final List<String> BUCKETS = List.of("", "a", "b");

    @Test
    void reads_amidBitFlips_giveTheModelsAnswerOrFailInReportedRanges() throws IOException {
        int failedReads = 0;
        Budget budget = Budget.start(SEEDS);
        for (long seed = FIRST_SEED; budget.allows(seed - FIRST_SEED); seed++) {
            Random random = new Random(seed * 7_919);
            TreeShape shape =
                    new TreeShape(
                            2_048 << random.nextInt(5),
                            random.nextInt(2, 5),
                            random.nextInt(1, 4),
                            256);
            try (CorruptibleStore store = new CorruptibleStore(shape, seed)) {
                failedReads += new History(store, random).run();
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("again with " + Seeds.options(seed), failure);
            }
        }
        if (Seeds.areFixed()) {
            assertThat(failedReads).isPositive();
        }
    }

    private record Place(String bucket, int key) {}

    private record Value(ByteBuffer bytes, long expiryMillis) {}

    private static final class History {

        private final CorruptibleStore store;
        private final Random random;
        private final Map<Place, Value> model = new HashMap<>();
        private final Set<String> flipped = new HashSet<>();
        private Map<Place, Value> atSnapshot = Map.of();
        private Map<String, Bucket> snapshotBuckets = Map.of();
        private @Nullable Snapshot snapshot;
        private int failedReads;

        History(CorruptibleStore store, Random random) {
            this.store = store;
            this.random = random;
        }

        int run() throws IOException {
            for (int i = 0; i < STEPS; i++) {
                step(BUCKETS.get(random.nextInt(BUCKETS.size())));
                store.scheduler().runPasses(random.nextInt(6));
            }
            closeSnapshot();
            for (int round = 0; !isCleared(); round++) {
                assertThat(round).as("%s", store.db().stats().corruptFiles()).isLessThan(10);
                store.lostRanges().forEach(lost -> deleteRange(lost.bucket(), lost.range()));
            }
            assertThat(store.db().stats().tree().levels())
                    .allMatch(level -> level.level() == Version.BOTTOM);
            assertThat(flipped)
                    .as("flips in bytes that nothing reads")
                    .containsAll(store.unsoundFiles());
            return failedReads;
        }

        private boolean isCleared() {
            store.db().compact();
            int before = failedReads;
            BUCKETS.forEach(this::check);
            return failedReads == before && store.db().stats().corruptFiles().isEmpty();
        }

        private void step(String bucket) throws IOException {
            switch (random.nextInt(24)) {
                case 0, 1 -> flipAndRestart();
                case 2 -> store.db().compact();
                case 3, 4, 5 -> store.db().flush();
                case 6, 7 -> deleteRange(bucket, randomRange(30));
                case 8 -> store.scheduler().advance(1_500);
                case 9 -> takeSnapshot();
                case 10, 11, 12 -> check(bucket);
                case 13 ->
                        store.lostRanges().stream()
                                .filter(ignored -> random.nextBoolean())
                                .forEach(lost -> deleteRange(lost.bucket(), lost.range()));
                case 14 -> {
                    if (bucket.equals("a")) {
                        store.db().dropBucket(bucket);
                        model.keySet().removeIf(place -> place.bucket().equals(bucket));
                    }
                }
                case 15 -> load(bucket);
                default -> write(bucket);
            }
        }

        private void load(String bucket) {
            int from = random.nextInt(KEYS);
            int to = random.nextInt(from, KEYS);
            store.bucket(bucket)
                    .load(load -> {
                        for (int i = from; i <= to; i += random.nextInt(1, 4)) {
                            byte[] value = randomValue();
                            load.put(key(i), value);
                            model.put(
                                    new Place(bucket, i),
                                    new Value(ByteBuffer.wrap(value), Long.MAX_VALUE));
                        }
                    });
        }

        private byte[] randomValue() {
            byte[] value = new byte[random.nextInt(20) == 0 ? 600 : 30];
            random.nextBytes(value);
            return value[0] < 0 ? Compressed.repeating(value) : value;
        }

        private void write(String bucket) {
            int from = random.nextInt(KEYS);
            int width = random.nextBoolean() ? KEYS : 20;
            for (int i = random.nextInt(80); i > 0; i--) {
                Place place = new Place(bucket, (from + random.nextInt(width)) % KEYS);
                byte[] value = randomValue();
                int kind = random.nextInt(10);
                long expiry = kind == 0 ? store.clock.millis() + 1_000 : Long.MAX_VALUE;
                model.put(place, new Value(ByteBuffer.wrap(value), expiry));
                switch (kind) {
                    case 0 ->
                            store.bucket(bucket)
                                    .put(key(place.key()), value, Instant.ofEpochMilli(expiry));
                    case 1, 2 -> {
                        store.bucket(bucket).delete(key(place.key()));
                        model.remove(place);
                    }
                    default -> store.bucket(bucket).put(key(place.key()), value);
                }
            }
        }

        private Range randomRange(int widthMax) {
            int from = random.nextInt(KEYS);
            return Range.of(key(from), key(from + 1 + random.nextInt(widthMax)));
        }

        private void deleteRange(String bucket, Range range) {
            store.bucket(bucket).deleteRange(range);
            model.keySet()
                    .removeIf(place ->
                            place.bucket().equals(bucket) && range.contains(key(place.key())));
        }

        private void takeSnapshot() {
            closeSnapshot();
            snapshotBuckets =
                    BUCKETS.stream().collect(Collectors.toMap(name -> name, store::bucket));
            snapshot = store.db().snapshot();
            atSnapshot = new HashMap<>(model);
        }

        private void closeSnapshot() {
            if (snapshot != null) {
                snapshot.close();
                snapshot = null;
            }
        }

        private void flipAndRestart() throws IOException {
            closeSnapshot();
            assertThat(flipped).containsAll(store.unsoundFiles());
            SortedMap<String, byte[]> files = store.closedFiles();
            List<String> names =
                    files.keySet().stream()
                            .filter(name -> name.endsWith(".table") || name.endsWith(".values"))
                            .toList();
            if (names.isEmpty()) {
                store.reopen();
                return;
            }
            String name = names.get(random.nextInt(names.size()));
            int offset = random.nextInt(Objects.requireNonNull(files.get(name)).length);
            int bits = random.nextInt(4) == 0 ? 0xff : 1 << random.nextInt(8);
            store.flip(name, offset, bits);
            try {
                store.reopen();
                flipped.add(name);
            } catch (LogKVException.Corruption inFooterOrCatalog) {
                assertThat(inFooterOrCatalog.file()).isEqualTo(name);
                store.flip(name, offset, bits);
                store.reopen();
            }
        }

        private void check(String name) {
            Bucket bucket = store.bucket(name);
            Snapshot old = snapshot;
            Bucket oldBucket = snapshotBuckets.getOrDefault(name, bucket);
            for (int i = 0; i < KEYS; i++) {
                Place place = new Place(name, i);
                byte[] key = key(i);
                boolean alone = random.nextBoolean();
                attempt(
                        name,
                        Range.prefix(key),
                        () ->
                                expect(
                                        model,
                                        place,
                                        alone
                                                ? bucket.get(key)
                                                : bucket.getAll(List.of(key)).getFirst()));
                if (old != null) {
                    attempt(() -> expect(atSnapshot, place, old.get(oldBucket, key)));
                }
            }
            for (int i = 0; i < 10; i++) {
                Range keys = i == 0 ? Range.all() : randomRange(40);
                Range range = random.nextBoolean() ? keys : keys.reversed();
                attempt(name, range, () -> scan(model, name, range, bucket::scan));
                if (old != null) {
                    attempt(() -> scan(atSnapshot, name, range, part -> old.scan(oldBucket, part)));
                }
            }
        }

        private void scan(
                Map<Place, Value> state, String bucket, Range range, Function<Range, Cursor> open) {
            try (Cursor cursor = open.apply(range)) {
                for (int i = 0; i < KEYS; i++) {
                    Place place = new Place(bucket, range.isReversed() ? KEYS - 1 - i : i);
                    if (valueOf(state, place) != null && range.contains(key(place.key()))) {
                        expect(state, place, cursor.next() ? cursor.value() : null);
                    }
                }
                assertThat(cursor.next()).isFalse();
            }
        }

        private void expect(Map<Place, Value> state, Place place, byte @Nullable [] actual) {
            if (!Arrays.equals(actual, valueOf(state, place))) {
                throw new AssertionError(place + " is " + Arrays.toString(actual));
            }
        }

        private byte @Nullable [] valueOf(Map<Place, Value> state, Place place) {
            Value value = state.get(place);
            return value == null || value.expiryMillis() <= store.clock.millis()
                    ? null
                    : value.bytes().array();
        }

        /** Reads the present state. Outside the reported ranges, a read may fail once per file. */
        private void attempt(String bucket, Range range, Runnable read) {
            Set<String> met = new HashSet<>();
            for (var cause = attempt(read); cause != null; cause = attempt(read)) {
                if (bucket.equals("a") && met.contains(cause.file())) {
                    store.db().flush(); // the report omits a bucket whose creation is in the log
                }
                store.scheduler().runUntilIdle();
                if (isReported(bucket, range) || cause.problem().contains("index")) {
                    return; // without an index, no key of the table can be read
                }
                if (!met.add(cause.file())) {
                    throw new AssertionError(
                            bucket
                                    + " "
                                    + range
                                    + " is not in "
                                    + store.db().stats().corruptFiles(),
                            cause);
                }
            }
        }

        private LogKVException.@Nullable Corruption attempt(Runnable read) {
            try {
                read.run();
                return null;
            } catch (LogKVException.Corruption cause) {
                assertThat(flipped).contains(cause.file());
                failedReads++;
                return cause;
            }
        }

        private boolean isReported(String bucket, Range range) {
            return store.lostRanges().stream()
                    .anyMatch(lost ->
                            lost.bucket().equals(bucket)
                                    && isBefore(lost.range().from(), range.to())
                                    && isBefore(range.from(), lost.range().to()));
        }

        private static boolean isBefore(byte @Nullable [] from, byte @Nullable [] to) {
            return from == null || to == null || Arrays.compareUnsigned(from, to) < 0;
        }
    }
}
