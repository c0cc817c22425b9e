package dev.logkv.tests.typed;

import static dev.logkv.tests.typed.Users.BY_EMAIL;
import static dev.logkv.tests.typed.Users.BY_PLACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.DuplicateKey;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.model.SimulatedEnvironment;
import dev.logkv.tests.support.LoggedMessages;
import dev.logkv.tests.support.Seeds;
import dev.logkv.tests.typed.Users.Place;
import dev.logkv.tests.typed.Users.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares a typed bucket with {@link UserModel} under random operations, interleaved transactions,
 * expiry, loads, writes of bytes, crashes, and builds in progress. A transaction that commits must
 * have seen what it would have seen had it run alone at its commit.
 */
@Tag("slow")
@Tag("portable")
class TypedModelTest {

    /** More than one step of a build covers. */
    private static final int RECORDS = 700;

    private static final int STEPS = Effort.of(400, 3000);

    /** Both sides of an operation, which must have equal results. */
    private record Operation(
            String name,
            Function<TypedBucket<Integer, User>, @Nullable Object> onStore,
            Function<UserModel, @Nullable Object> onModel) {}

    /** A transaction, the model at its start, and what it has done and seen. */
    private record Open(
            Transaction transaction,
            UserModel start,
            boolean hasIndexes,
            List<Operation> done,
            List<@Nullable Object> results) {}

    private final Set<String> reached = new TreeSet<>();

    private SplittableRandom random;
    private SimulatedEnvironment environment;
    private LogKV db;
    private TypedBucket<Integer, User> users;
    private UserModel model;
    private final List<Open> transactions = new ArrayList<>();

    /** The states since the last sync, any of which a power loss may leave. */
    private final List<UserModel> unsynced = new ArrayList<>();

    /** The index of the tags, whose function changes with its version. */
    private Index<User, String> byTag;

    /** Whether the bucket is open with all indexes, and those are built. */
    private boolean hasIndexes;

    private boolean isDeclared;

    @Test
    void randomOperations_equalTheModel() {
        LoggedMessages.containing(
                "'users'", () -> Seeds.run(20_261_230L, Budget.start(1), this::run));

        if (Seeds.areFixed()) {
            assertThat(reached)
                    .contains(
                            "commit", "conflict", "duplicate", "paused build", "crash in a build");
        }
    }

    private void run(long seed) {
        random = new SplittableRandom(seed);
        Options options =
                Users.small()
                        .segmentBytes(64 << 10)
                        .tableBytes(32 << 10)
                        .memoryBudget(16 << 20)
                        .build();
        environment = new SimulatedEnvironment(seed, options, TreeShape.of(options.tableBytes()));
        db = environment.open();
        model = new UserModel();
        byTag = tags(1);
        declare(false);
        load(RECORDS);
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        declare(false);
        compareAll();
        rollBack();
        db.close();
        environment.close();
    }

    private void step() {
        switch (random.nextInt(60)) {
            case 0, 1 -> crash();
            case 2 -> restart();
            case 3 -> load(20);
            case 4 -> {
                byTag = tags(byTag.version() + 1);
                rollBack();
                declare(random.nextBoolean());
            }
            case 5, 6, 7, 8 -> build();
            case 9, 10 -> batch();
            case 11, 12, 13 -> {
                environment.advance(random.nextInt(400));
                model.expire(now());
            }
            case 14 -> compareAll();
            default -> traffic();
        }
        environment.runPasses(random.nextInt(3));
    }

    private void traffic() {
        if (random.nextBoolean()) {
            apply(operation(hasIndexes));
        } else if (transactions.size() < 2) {
            transactions.add(
                    new Open(
                            db.begin(),
                            model.copy(),
                            hasIndexes,
                            new ArrayList<>(),
                            new ArrayList<>()));
        } else {
            advance(transactions.get(random.nextInt(transactions.size())));
        }
    }

    private void apply(Operation operation) {
        assertThat(operation.onStore.apply(users))
                .as(operation.name)
                .isEqualTo(operation.onModel.apply(model));
        unsynced.add(model.copy());
    }

    private void advance(Open open) {
        try {
            if (random.nextInt(3) > 0) {
                Operation operation = operation(open.hasIndexes);
                open.results.add(operation.onStore.apply(users.in(open.transaction)));
                open.done.add(operation);
                return;
            }
            UserModel serial = open.transaction.count() == 0 ? open.start : model;
            open.transaction.commit();
            for (int i = 0; i < open.done.size(); i++) {
                Operation operation = open.done.get(i);
                assertThat(open.results.get(i))
                        .as("in a transaction: " + operation.name)
                        .isEqualTo(operation.onModel.apply(serial));
                if (serial == model) {
                    model.expire(now());
                }
            }
            unsynced.add(model.copy());
            reached.add("commit");
        } catch (LogKVException.Conflict e) {
            reached.add("conflict");
        }
        open.transaction.close();
        transactions.remove(open);
    }

    private void batch() {
        List<TypedEntry<Integer, User>> entries =
                Stream.generate(() -> entry(false)).limit(3).toList();
        int deleted = key();
        db.write(batch -> {
            entries.forEach(entry -> put(users.in(batch), entry));
            users.in(batch).delete(deleted);
        });
        entries.forEach(model::put);
        model.delete(deleted);
        unsynced.add(model.copy());
    }

    private void load(int count) {
        List<TypedEntry<Integer, User>> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(entry(count == RECORDS ? i : key(), false));
        }
        users.load(entries.stream());
        entries.forEach(model::put);
        hasIndexes = isDeclared;
        unsynced.add(model.copy());
    }

    /** Builds the indexes, with traffic between the steps, and may pause. */
    private void build() {
        if (!isDeclared || hasIndexes) {
            if (!isDeclared) {
                declare(true);
            }
            return;
        }
        boolean pauses = random.nextBoolean();
        try {
            users.buildIndexes((done, total) -> {
                for (int i = 0; i < 8; i++) {
                    traffic();
                }
                if (pauses && done > 0 && done < total) {
                    throw new CancellationException();
                }
            });
            hasIndexes = true;
            compareAll();
        } catch (CancellationException e) {
            reached.add("paused build");
        }
    }

    private void crash() {
        rollBack();
        unsynced.add(model.copy());
        List<UserModel> possible = new ArrayList<>(unsynced);
        boolean losesPower = random.nextBoolean();
        if (!losesPower) {
            possible = new ArrayList<>(List.of(model.copy()));
        }
        unsynced.clear();
        int kind = random.nextInt(3);
        Runnable work =
                switch (kind) {
                    case 0 -> () -> load(20);
                    case 1 ->
                            () -> {
                                hasIndexes = false;
                                users.rebuildIndexes((ignored, unused) -> {
                                    apply(operation(false));
                                    db.sync();
                                });
                            };
                    default ->
                            () -> {
                                apply(operation(hasIndexes));
                                db.flush();
                            };
                };
        if (losesPower) {
            environment.losePower(db, work, random.nextInt(40), random.nextInt(4));
        } else {
            environment.kill(db, work, random.nextInt(40));
        }
        possible.addAll(unsynced);
        db = environment.open();
        List<TypedEntry<Integer, User>> found = Users.open(db, List.of()).query().stream().toList();
        possible.forEach(state -> state.expire(now()));
        model =
                possible.stream()
                        .filter(state -> state.all().equals(found))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("the crash left no earlier state"));
        synced();
        declare(true);
        if (kind == 1 && !hasIndexes) {
            reached.add("crash in a build");
        }
    }

    /** Opens the store again, may write bytes, and may then do without the indexes. */
    private void restart() {
        rollBack();
        db.close();
        db = environment.open();
        synced();
        if (random.nextBoolean()) {
            int key = key();
            db.bucket("users").delete(Users.KEYS.encode(key));
            model.delete(key);
            unsynced.add(model.copy());
        }
        if (random.nextInt(3) == 0) {
            var ignored = db.dropIndex("users", BY_EMAIL.name());
            users = Users.open(db, List.of());
            isDeclared = false;
            hasIndexes = false;
        } else {
            declare(random.nextBoolean());
        }
    }

    private void synced() {
        db.sync();
        unsynced.clear();
        unsynced.add(model.copy());
    }

    private void declare(boolean isDeferred) {
        List<Index<User, ?>> all = List.of(BY_EMAIL, BY_PLACE, byTag);
        users =
                Users.open(
                        db,
                        isDeferred
                                ? all.stream().<Index<User, ?>>map(Index::deferred).toList()
                                : all);
        isDeclared = true;
        hasIndexes = all.stream().allMatch(users::isBuilt);
        assertThat(hasIndexes || isDeferred).isTrue();
        compareAll();
    }

    private void rollBack() {
        transactions.forEach(open -> open.transaction.close());
        transactions.clear();
    }

    private void compareAll() {
        assertThat(users.query().stream().toList()).isEqualTo(model.all());
        if (hasIndexes) {
            assertThat(users.query(BY_EMAIL).stream().toList())
                    .isEqualTo(model.query(BY_EMAIL, Comparator.naturalOrder(), ignored -> true));
            assertThat(users.query(byTag).stream().toList())
                    .isEqualTo(model.query(byTag, Comparator.naturalOrder(), ignored -> true));
            assertThat(users.verifyIndexes()).isEmpty();
        }
    }

    /**
     * Returns an operation. Only one that can rely on the indexes uses them, or shared addresses.
     */
    private Operation operation(boolean usesIndexes) {
        int key = key();
        String email = sharedEmail();
        Place place = new Place("c" + random.nextInt(5), random.nextInt(60));
        Comparator<Place> order = Comparator.comparing(Place::city).thenComparing(Place::age);
        Function<UserModel, List<TypedEntry<Integer, User>>> fromPlace =
                state ->
                        state.query(
                                BY_PLACE,
                                order,
                                each ->
                                        each.city().equals(place.city())
                                                && each.age() >= place.age());
        return switch (random.nextInt(usesIndexes ? 11 : 7)) {
            case 0 ->
                    new Operation(
                            "entry " + key, view -> view.entry(key), state -> state.entry(key));
            case 1 ->
                    new Operation(
                            "delete " + key + " to " + (key + 2),
                            view -> {
                                view.query().from(key).to(key + 2).delete();
                                return null;
                            },
                            state -> {
                                state.delete(key);
                                state.delete(key + 1);
                                return null;
                            });
            case 2 -> {
                User value = entry(key, false).value();
                yield new Operation(
                        "keep the expiry of " + key,
                        view ->
                                view.withExpiry(Expiry.keep())
                                        .compute(key, old -> old == null ? null : value),
                        state -> {
                            var old = state.entry(key);
                            return old != null
                                            && state.put(new TypedEntry<>(key, value, old.expiry()))
                                    ? value
                                    : null;
                        });
            }
            case 7 ->
                    new Operation(
                            "get " + email,
                            view -> view.get(BY_EMAIL, email),
                            state ->
                                    state
                                            .query(
                                                    BY_EMAIL,
                                                    Comparator.naturalOrder(),
                                                    email::equals)
                                            .stream()
                                            .map(TypedEntry::value)
                                            .findFirst()
                                            .orElse(null));
            case 8, 9 ->
                    new Operation(
                            "the last from " + place,
                            view ->
                                    view.query(BY_PLACE)
                                            .prefix(place.city())
                                            .from(place)
                                            .reversed()
                                            .page(4)
                                            .entries(),
                            state -> fromPlace.apply(state).reversed().stream().limit(4).toList());
            case 10 ->
                    new Operation(
                            "take from " + place,
                            view ->
                                    view.query(BY_PLACE)
                                            .prefix(place.city())
                                            .from(place)
                                            .takeFirst(),
                            state -> {
                                var first = fromPlace.apply(state).stream().findFirst();
                                first.ifPresent(entry -> state.delete(entry.key()));
                                return first.orElse(null);
                            });
            default -> {
                TypedEntry<Integer, User> entry = entry(key, usesIndexes);
                yield new Operation(
                        "put " + entry, view -> put(view, entry), state -> state.put(entry));
            }
        };
    }

    private boolean put(TypedBucket<Integer, User> view, TypedEntry<Integer, User> entry) {
        try {
            view.put(
                    entry.key(),
                    entry.value(),
                    entry.expiry() == null ? Expiry.never() : Expiry.at(entry.expiry()));
            return true;
        } catch (DuplicateKey e) {
            reached.add("duplicate");
            return false;
        }
    }

    private TypedEntry<Integer, User> entry(boolean sharesEmails) {
        return entry(key(), sharesEmails);
    }

    private TypedEntry<Integer, User> entry(int key, boolean sharesEmails) {
        String own = random.nextInt(4) == 0 ? null : "u" + key;
        Set<String> tags =
                random.ints(random.nextInt(3), 0, 9)
                        .mapToObj(tag -> "t" + tag)
                        .collect(Collectors.toSet());
        var user =
                new User(
                        sharesEmails && random.nextBoolean() ? sharedEmail() : own,
                        "c" + random.nextInt(5),
                        random.nextInt(60),
                        tags);
        return new TypedEntry<>(
                key,
                user,
                random.nextInt(8) == 0 ? now().plusMillis(1 + random.nextInt(3000)) : null);
    }

    /** Favors a few keys, which lie on both sides of the end of a build's first step. */
    private int key() {
        return random.nextBoolean() ? random.nextInt(RECORDS) : 130 * random.nextInt(6);
    }

    private String sharedEmail() {
        return "shared" + random.nextInt(6);
    }

    private Instant now() {
        return environment.clock().instant();
    }

    private static Index<User, String> tags(int version) {
        return Index.ofMany(
                        "tag",
                        KeyCodec.ofString(),
                        (User user) -> user.tags().stream().map(tag -> version + tag).toList())
                .version(version);
    }
}
