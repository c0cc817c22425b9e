package dev.logkv.tests.typed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.FormerNames;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.RemovedComponents;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.model.SimulatedEnvironment;
import dev.logkv.tests.support.LoggedMessages;
import dev.logkv.tests.support.Seeds;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Deploys random releases of a program on one store, with writes, migrations and crashes between
 * them. The model keeps each record as facts, whatever their components are called. A release that
 * opens must read every fact that it has a component for, and one that is refused must change
 * nothing. A second test compares an installation that skips releases with one that takes each.
 */
@Tag("slow")
@Tag("portable")
@SuppressWarnings({
    "NullAway.Init",
    "UnusedVariable"
}) // run sets the fields; reflection reads records
class ReleaseModelTest {

    private static final int STEPS = Effort.of(100, 1500);

    private static final Instant EXPIRY = Instant.parse("3000-01-01T00:00:00Z");

    /** The components that have another name than their fact. */
    private static final Map<String, String> FACTS = Map.of("title", "name", "label", "name");

    enum Few {
        OPEN,
        DONE
    }

    enum More {
        OPEN,
        DONE,
        WAITING
    }

    record Box(int width) {}

    record DeepBox(int width, long depth) {}

    record Base(String name, int count, Few state, Box box) {}

    record Added(String name, int count, Few state, Box box, String note) {}

    record Nested(String name, int count, Few state, DeepBox box, String note) {}

    record Widened(String name, long count, Few state, Box box, String note) {}

    record Constant(String name, int count, More state, Box box) {}

    record Text(String name, int count, String state, Box box) {}

    record Branch(String name, int count, Few state, Box box, Long extra) {}

    record Retyped(String name, int count, Few state, Box box, Long note) {}

    record Moved(String note, int count, Few state, Box box, String name) {}

    record Renamed(@FormerNames("name") String title, int count, Few state, Box box) {}

    record Undeclared(String label, int count, Few state, Box box) {}

    @RemovedComponents("note")
    record Removed(String name, int count, Few state, Box box) {}

    private static final List<Class<? extends Record>> RELEASES =
            List.of(
                    Base.class,
                    Added.class,
                    Nested.class,
                    Widened.class,
                    Constant.class,
                    Text.class,
                    Branch.class,
                    Retyped.class,
                    Moved.class,
                    Renamed.class,
                    Undeclared.class,
                    Removed.class);

    /** A record: its facts by path, such as "box.width", and whether it expires. */
    private record Row(Map<String, Object> facts, boolean expires) {}

    private final Set<String> reached = new TreeSet<>();
    private final TreeMap<Integer, Row> model = new TreeMap<>();

    private SplittableRandom random;
    private SimulatedEnvironment environment;
    private LogKV db;
    private boolean isNamed;
    private boolean hasResumed;
    private Class<? extends Record> release;
    private List<Migration<Record>> migrations;

    /** The number of the last migration, in a history that keeps only that one. */
    private int version;

    private Index<Record, String> byName;
    private TypedBucket<Integer, Record> bucket;

    @Test
    void randomReleases_neverReadAWrongValue() {
        LoggedMessages.containing(
                "'things'",
                () ->
                        Seeds.run(
                                20_261_231L,
                                Budget.start(1),
                                seed -> run(seed, this::takeReleases)));

        if (Seeds.areFixed()) {
            assertThat(reached)
                    .contains("refused", "kept", "migrated", "resumed", "refused migration");
        }
    }

    @Test
    void skippedReleases_endWithTheDataOfAnInstallationThatTookEachOne() {
        LoggedMessages.containing(
                "'things'",
                () ->
                        Seeds.run(
                                20_270_101L,
                                Budget.start(1),
                                seed -> run(seed, this::skipReleases)));

        if (Seeds.areFixed()) {
            assertThat(reached).contains("chained", "dropped", "changed after a step");
        }
    }

    /**
     * Ships the releases that a reference installation accepts. The simulated one skips most of
     * them.
     */
    private void skipReleases() {
        try (LogKV reference = LogKV.inMemory(Users.small().build())) {
            reference.bucket("things", KeyCodec.ofInt(), codec(release));
            for (int round = 0; round < STEPS / 10; round++) {
                var mirror =
                        reference.bucket(
                                "things", KeyCodec.ofInt(), codec(release), List.of(), migrations);
                for (int key = round == 0 ? 600 : 4;
                        key > 0;
                        key--) { // at first, enough for two transactions
                    Record value = build(release, component -> anyValue(component.getType()));
                    Expiry expiry = random.nextBoolean() ? Expiry.at(EXPIRY) : Expiry.never();
                    mirror.put(key, value, expiry);
                    bucket.put(key, value, expiry);
                }
                int had = migrations.size();
                for (int skipped = random.nextInt(6); skipped >= 0; skipped--) {
                    ship(reference);
                    if (random.nextInt(4) == 0) { // an upgrade that a crash may interrupt
                        db.sync();
                        environment.losePower(
                                db,
                                () -> open(release, migrations),
                                random.nextInt(12),
                                random.nextInt(4));
                        db = environment.open();
                        had = migrations.size();
                    }
                }
                db.close();
                db = environment.open();
                open(release, migrations);

                assertThat(entries(db, "things")).isEqualTo(entries(reference, "things"));
                assertThat(bucket.verifyIndexes()).isEmpty();
                reached.add(migrations.size() > had + 1 ? "chained" : "single");
            }
        }
    }

    /**
     * Makes a random release the newest, with or without a new step, unless the reference refuses
     * it.
     */
    private void ship(LogKV reference) {
        Class<? extends Record> next = anyRelease();
        var steps = new ArrayList<>(migrations);
        int number = steps.size() + 1;
        if (random.nextBoolean()) {
            steps.add(
                    Migration.step(
                            number,
                            KeyCodec.ofInt(),
                            codec(release),
                            codec(next),
                            (key, old) -> convert(number, key, old, next)));
        }
        try {
            reference.bucket("things", KeyCodec.ofInt(), codec(next), List.of(), steps);
        } catch (IllegalArgumentException refusal) {
            return;
        }
        if (number > 1 && steps.size() < number && next != release) {
            reached.add("changed after a step");
        }
        release = next;
        migrations = steps;
    }

    /**
     * Drops some records, and changes the others so that a missing or reordered step is noticed.
     */
    private Optional<Record> convert(
            int number, int key, Record old, Class<? extends Record> type) {
        var facts = new HashMap<String, Object>();
        collect(old, facts);
        long count = (31 * (Long) facts.getOrDefault("count", 0L) + number + key) % 997;
        facts.put("count", count);
        reached.add(count % 3 == 0 ? "dropped" : "converted");
        return count % 3 == 0 ? Optional.empty() : Optional.of(fromFacts(type, facts));
    }

    private void run(long seed, Runnable scenario) {
        random = new SplittableRandom(seed);
        for (boolean named : List.of(true, false)) {
            isNamed = named;
            hasResumed = false;
            Options options =
                    Users.small()
                            .segmentBytes(64 << 10)
                            .tableBytes(32 << 10)
                            .memoryBudget(16 << 20)
                            .build();
            environment =
                    new SimulatedEnvironment(seed, options, TreeShape.of(options.tableBytes()));
            db = environment.open();
            model.clear();
            migrations = List.of();
            version = 0;
            open(Base.class, migrations);
            scenario.run();
            db.close();
            environment.close();
        }
    }

    private void takeReleases() {
        for (int step = 0; step < STEPS; step++) {
            step();
        }
    }

    private void step() {
        switch (random.nextInt(16)) {
            case 0 -> {
                bucket.query().from(random.nextInt(3)).delete();
                model.keySet().retainAll(bucket.query().keys().toList());
            }
            case 1 -> migrate();
            case 2, 3, 4, 5, 6, 7, 8 -> deploy();
            default -> random.ints(3, 0, 8).forEach(this::write);
        }
    }

    private Class<? extends Record> anyRelease() {
        // Mostly the releases that differ by additions, since most others are refused.
        Class<? extends Record> type =
                RELEASES.get(random.nextInt(random.nextBoolean() ? 3 : RELEASES.size()));
        // By position, these would be renames that the model does not know.
        boolean isByName =
                Set.of(Retyped.class, Renamed.class, Undeclared.class, Removed.class)
                        .contains(type);
        return isByName && !isNamed ? Base.class : type;
    }

    private void deploy() {
        Class<? extends Record> next = anyRelease();
        // Without a restart, an index that it omits would stay, with a codec that lacks its
        // constant.
        if (random.nextBoolean() || next == Constant.class) {
            db.sync();
            environment.losePower(db, () -> {}, 0, random.nextInt(4));
            db = environment.open();
        }
        Class<? extends Record> running = release;
        List<Entry> recorded = entries(db, ".types");
        try {
            open(next, migrations);
        } catch (IllegalArgumentException refusal) {
            reached.add("refused");
            assertThat(entries(db, ".types")).as("after %s", refusal).isEqualTo(recorded);
            open(running, migrations);
        }
        compare();
    }

    private void write(int key) {
        Map<String, Object> written = new HashMap<>();
        Record value = build(release, component -> anyValue(component.getType()));
        collect(value, written);
        Row old = model.get(key);
        var facts = new HashMap<>(old == null ? Map.of() : old.facts);
        facts.keySet().removeAll(paths(release));
        if (release == Removed.class) {
            facts.remove("note");
        }
        if (!facts.isEmpty()) {
            reached.add("kept");
        }
        facts.putAll(written);
        boolean expires = random.nextInt(4) == 0;
        var view = bucket.withExpiry(expires ? Expiry.at(EXPIRY) : Expiry.never());
        switch (random.nextInt(4)) {
            case 0 -> view.put(key, value);
            case 1 -> view.compute(key, ignored -> value);
            case 2 -> db.write(batch -> view.in(batch).put(key, value));
            default -> assertThat(view.compareAndSet(key, view.get(key), value)).isTrue();
        }
        model.put(key, new Row(facts, expires));
    }

    /** Adds 1 to each count, so that a record that is converted twice or not at all is noticed. */
    private void migrate() {
        if (!hasResumed || random.nextInt(6) == 0) { // enough for several steps
            for (int key = 100; key < 700; key++) {
                write(key);
            }
        }
        Class<? extends Record> from = release;
        Class<? extends Record> to = anyRelease();
        Function<Record, Record> convert =
                old -> {
                    var facts = new HashMap<String, Object>();
                    collect(old, facts);
                    facts.merge("count", 1L, (count, one) -> (Long) count + 1);
                    return fromFacts(to, facts);
                };
        int number = version + 1;
        List<Migration<Record>> next =
                List.of(Migration.step(number, codec(from), codec(to), convert));
        List<Entry> records = entries(db, "things");
        db.sync();
        Runnable attempt =
                () -> {
                    try {
                        open(to, next);
                    } catch (IllegalArgumentException refusal) {
                        // it is tried again below
                    }
                };
        environment.kill(db, attempt, random.nextInt(hasResumed ? 30 : 3));
        db = environment.open();
        if (!hasResumed || random.nextBoolean()) {
            Migration<Record> pausing =
                    next.getFirst()
                            .withProgress((done, total) -> {
                                if (2 * done > total && done < total) {
                                    throw new UnsupportedOperationException("pause");
                                }
                            });
            try {
                open(to, List.of(pausing));
            } catch (UnsupportedOperationException paused) {
                reached.add("resumed");
                hasResumed = true;
            } catch (IllegalArgumentException refusal) {
                // it is tried again below
            }
            environment.losePower(db, db::flush, random.nextInt(10), random.nextInt(4));
            db = environment.open();
        }
        try {
            open(to, next);
        } catch (IllegalArgumentException refusal) {
            reached.add("refused migration");
            assertThat(entries(db, "things")).isEqualTo(records);
            open(from, migrations);
            compare();
            return;
        }
        reached.add("migrated");
        migrations = next;
        version = number;
        model.replaceAll((ignored, row) -> {
            var facts = new HashMap<String, Object>();
            collect(convert.apply(fromFacts(from, row.facts)), facts);
            return new Row(facts, row.expires);
        });
        compare();
        bucket.query().from(100).deleteInSteps();
        model.tailMap(100).clear();
    }

    /** Some releases index the name in another case, as a changed constructor would. */
    private void open(Class<? extends Record> type, List<Migration<Record>> passed) {
        Index<Record, String> index =
                Index.of("name", KeyCodec.ofString(), ReleaseModelTest::indexKey);
        bucket =
                db.bucket(
                        "things",
                        KeyCodec.ofInt(),
                        codec(type),
                        type == Constant.class ? List.of() : List.of(index),
                        passed);
        byName = index;
        release = type;
    }

    private static @Nullable String indexKey(Record value) {
        var facts = new HashMap<String, Object>();
        collect(value, facts);
        return value instanceof Added ? "+" + facts.get("name") : (String) facts.get("name");
    }

    private void compare() {
        List<TypedEntry<Integer, Record>> expected = new ArrayList<>();
        model.forEach((key, row) ->
                expected.add(
                        new TypedEntry<>(
                                key, fromFacts(release, row.facts), row.expires ? EXPIRY : null)));
        assertThat(bucket.query().stream()).as("%s", release).containsExactlyElementsOf(expected);
        if (release != Constant.class) {
            expected.removeIf(entry -> indexKey(entry.value()) == null);
            assertThat(bucket.query(byName).stream().sorted(Comparator.comparing(TypedEntry::key)))
                    .containsExactlyElementsOf(expected);
            assertThat(bucket.query(byName).count()).isEqualTo(expected.size());
        }
    }

    private static List<Entry> entries(LogKV db, String name) {
        var entries = new ArrayList<Entry>();
        try (Cursor cursor = db.bucket(name).scan(Range.all())) {
            while (cursor.next()) {
                entries.add(new Entry(cursor.key(), cursor.value(), cursor.expiry()));
            }
        }
        return entries;
    }

    @SuppressWarnings("unchecked") // each bucket gets only records of its release
    private Codec<Record> codec(Class<? extends Record> type) {
        var lookup = MethodHandles.lookup();
        return (Codec<Record>)
                (isNamed ? Codec.ofNamedRecord(lookup, type) : Codec.ofRecord(lookup, type));
    }

    private Object anyValue(Class<?> type) {
        if (type.isEnum()) {
            return type.getEnumConstants()[random.nextInt(type.getEnumConstants().length)]
                    .toString();
        }
        return type == String.class
                ? List.of("OPEN", "DONE", "a", "b").get(random.nextInt(4))
                : (Object) random.nextLong(1, 1000);
    }

    /** Returns what a release must read. It throws if a fact does not fit its component. */
    private static Record fromFacts(Class<? extends Record> type, Map<String, Object> facts) {
        return build(type, component -> facts.get(pathOf(component)));
    }

    private static String pathOf(RecordComponent component) {
        boolean isInBox = Set.of(Box.class, DeepBox.class).contains(component.getDeclaringRecord());
        return (isInBox ? "box." : "")
                + FACTS.getOrDefault(component.getName(), component.getName());
    }

    private static List<String> paths(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .flatMap(each ->
                        each.getType().isRecord()
                                ? paths(each.getType()).stream()
                                : Stream.of(pathOf(each)))
                .toList();
    }

    private static Record build(Class<?> type, Function<RecordComponent, @Nullable Object> facts) {
        Object[] parts =
                Stream.of(type.getRecordComponents())
                        .map(each ->
                                each.getType().isRecord()
                                        ? build(each.getType(), facts)
                                        : as(each.getType(), facts.apply(each)))
                        .toArray();
        try {
            return (Record) type.getDeclaredConstructors()[0].newInstance(parts);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static @Nullable Object as(Class<?> type, @Nullable Object fact) {
        if (type.isPrimitive()) {
            long number = fact == null ? 0 : (Long) fact;
            return type == int.class ? (Object) Math.toIntExact(number) : (Object) number;
        }
        return type.isEnum()
                ? Stream.of(type.getEnumConstants())
                        .filter(each -> each.toString().equals(fact))
                        .findFirst()
                        .orElseThrow()
                : type.cast(fact);
    }

    private static void collect(Record value, Map<String, Object> facts) {
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Object part;
            try {
                part = component.getAccessor().invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(e);
            }
            switch (part) {
                case null -> {}
                case Record inner -> collect(inner, facts);
                case Number number -> facts.put(pathOf(component), number.longValue());
                default -> facts.put(pathOf(component), part.toString());
            }
        }
    }
}
