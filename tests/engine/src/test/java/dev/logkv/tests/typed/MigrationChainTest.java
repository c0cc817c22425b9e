package dev.logkv.tests.typed;

import static dev.logkv.Migration.step;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.TypedBucket;
import dev.logkv.TypedChange;
import dev.logkv.TypedEntry;
import dev.logkv.build.GoldenArchive;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that migrations chain, and that every misuse is refused before a record changes. */
class MigrationChainTest {

    record Euros(double price) {}

    record Cents(long price) {}

    record Noted(long price, @Nullable String note) {}

    private static final KeyCodec<Long> KEYS = KeyCodec.ofLong();
    private static final Codec<Euros> EUROS =
            Codec.ofNamedRecord(MethodHandles.lookup(), Euros.class);
    private static final Codec<Cents> CENTS =
            Codec.ofNamedRecord(MethodHandles.lookup(), Cents.class);
    private static final Codec<Noted> NOTED =
            Codec.ofNamedRecord(MethodHandles.lookup(), Noted.class);

    private static final Index<Cents, Long> BY_PRICE =
            Index.of("price", KEYS, Cents::price).unique();

    private static final Migration<Cents> TO_CENTS =
            step(1, EUROS, CENTS, MigrationChainTest::inCents);
    private static final Migration<Cents> PLUS_ONE =
            step(2, CENTS, CENTS, old -> new Cents(old.price + 1));

    private final LogKV db = LogKV.inMemory(Users.small().build());
    private final TypedBucket<Long, Euros> euros = db.bucket("b", KEYS, EUROS);

    @BeforeEach
    void fill() {
        LongStream.rangeClosed(1, 3).forEach(key -> euros.put(key, new Euros((double) key)));
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static Cents inCents(Euros old) {
        return new Cents(Math.round(100 * old.price));
    }

    private TypedBucket<Long, Cents> open(Migration<?>... migrations) {
        return db.bucket("b", KEYS, CENTS, List.of(BY_PRICE), migrations);
    }

    private List<Long> prices(Migration<?>... migrations) {
        return open(migrations).query(BY_PRICE).values().map(Cents::price).toList();
    }

    private void assertRefused(String message, Migration<?>... migrations) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(migrations))
                .withMessageContaining(message);
        assertThat(db.bucket("b", KEYS, EUROS).query().values().map(Euros::price))
                .containsExactly(1.0, 2.0, 3.0);
    }

    @Test
    void steps_runInTheOrderOfTheirNumbers_andOnlyOnce() {
        assertThat(prices(PLUS_ONE, TO_CENTS)).containsExactly(101L, 201L, 301L);
        assertThat(prices(TO_CENTS, PLUS_ONE)).containsExactly(101L, 201L, 301L);
    }

    @Test
    void oldStep_staysAsItIs_whenAComponentIsAdded() {
        assertThat(db.bucket("b", KEYS, NOTED, List.of(), TO_CENTS).get(1L))
                .isEqualTo(new Noted(100, null));
        assertThat(prices(TO_CENTS))
                .as("the release of the step")
                .containsExactly(100L, 200L, 300L);
    }

    @Test
    void droppedRecord_leavesIndexesAndFeeds() {
        Migration<Cents> dropping =
                step(
                        2,
                        KEYS,
                        CENTS,
                        CENTS,
                        (key, old) ->
                                key >= 3
                                        ? Optional.empty()
                                        : Optional.of(new Cents(old.price + key)));
        try (ChangeFeed feed = db.changes(FeedStart.now()).only("b")) {
            euros.put(4L, new Euros(1));
            assertThat(prices(TO_CENTS, dropping)).containsExactly(101L, 202L);
            db.sync();

            var cents = open(TO_CENTS, dropping);
            assertThat(cents.changes(requireNonNull(feed.next())))
                    .containsExactly(new TypedChange.Delete<>(4L));
            assertThat(cents.verifyIndexes()).isEmpty();
        }
    }

    @Test
    void steps_thatDoNotFit_areRefused() {
        assertRefused(
                "must follow migration 1", step(2, EUROS, CENTS, MigrationChainTest::inCents));
        assertRefused("has not had migration 1", Migration.completed(1), PLUS_ONE);
        assertRefused("has not had migration 2", TO_CENTS, Migration.completed(2));
        assertRefused("after(1)", TO_CENTS, step(3, CENTS, CENTS, old -> old));
        assertRefused(
                "migration 2 cannot read the result",
                TO_CENTS,
                step(2, Codec.ofLong(), CENTS, Cents::new));
        assertRefused(
                "with migration 2", TO_CENTS, step(2, EUROS, CENTS, MigrationChainTest::inCents));
        assertRefused("'note'", step(1, EUROS, NOTED, old -> new Noted(1, "lost")), PLUS_ONE);
        assertRefused("the bucket's codec", step(1, EUROS, EUROS, old -> old));
        assertRefused(
                "other keys",
                step(1, KeyCodec.ofDouble(), EUROS, CENTS, (key, old) -> Optional.empty()));
    }

    @Test
    void numbers_withGaps_needTheirPredecessors() {
        Migration<Cents> first = step(10, EUROS, CENTS, MigrationChainTest::inCents).after(0);
        Migration<Cents> later = step(20, CENTS, CENTS, old -> new Cents(old.price + 1));
        open(first);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(later.after(5)))
                .withMessageContaining("after(10)");
        assertThat(prices(first, later.after(10))).containsExactly(101L, 201L, 301L);
    }

    @Test
    void function_thatWrites_failsInTheTrial_butMayRead() {
        var rates = db.bucket("rates", KEYS, Codec.ofLong());
        rates.put(1L, 7L);
        List<Runnable> writes =
                List.of(
                        () -> rates.insert(1L),
                        () -> rates.put(2L, 1L),
                        () -> db.put(new byte[1], new byte[1]),
                        () -> db.dropBucket("rates"));

        for (Runnable write : writes) {
            Function<Euros, Cents> writing =
                    old -> {
                        write.run();
                        return inCents(old);
                    };
            assertRefused("must not write", step(1, EUROS, CENTS, writing));
        }
        assertThat(rates.query().count()).isOne();
        assertThat(
                        prices(
                                step(
                                        1,
                                        EUROS,
                                        CENTS,
                                        old ->
                                                new Cents(
                                                        (long) old.price
                                                                * requireNonNull(rates.get(1L))))))
                .containsExactly(7L, 14L, 21L);
    }

    @Test
    void function_thatReadsItsOwnBucket_failsInTheTrial() {
        assertRefused(
                "must not read",
                step(
                        1,
                        EUROS,
                        CENTS,
                        old ->
                                inCents(
                                        EUROS.decode(
                                                requireNonNull(db.bucket("b").first()).value()))));
    }

    @Test
    void migration_insideATransaction_leavesTheOldRelease() {
        assertThatIllegalStateException()
                .isThrownBy(
                        () -> db.update(tx -> db.bucket("b", KEYS, CENTS, List.of(), TO_CENTS)));

        assertThat(db.bucket("b", KEYS, EUROS).get(1L)).isEqualTo(new Euros(1));
    }

    @Test
    void function_withState_isRefused_unlessOnlyItsValuesMayVary() {
        var seen = new HashSet<Euros>();
        var calls = new AtomicLong();
        Migration<Cents> distinct =
                step(
                        1,
                        KEYS,
                        EUROS,
                        CENTS,
                        (key, old) -> Optional.of(inCents(old)).filter(ignored -> seen.add(old)));
        Migration<Cents> firstFew =
                step(
                        1,
                        KEYS,
                        EUROS,
                        CENTS,
                        (key, old) ->
                                Optional.of(inCents(old))
                                        .filter(ignored -> calls.incrementAndGet() <= 4));
        Migration<Cents> counting =
                step(1, EUROS, CENTS, old -> new Cents(calls.incrementAndGet()));

        assertRefused("must keep no state", distinct.withVaryingResults());
        assertRefused("must keep no state", firstFew);
        assertRefused("withVaryingResults", counting);
        assertThat(prices(counting.withVaryingResults())).hasSize(3);
    }

    @Test
    void interruptedChain_isFinishedByALaterRelease() {
        euros.load(
                LongStream.range(0, 600)
                        .mapToObj(key -> new TypedEntry<>(key, new Euros((double) key))));
        ProgressListener pause =
                (done, total) -> {
                    if (2 * done > total) {
                        throw new CancellationException();
                    }
                };
        assertThatThrownBy(() -> open(TO_CENTS.withProgress(pause), PLUS_ONE))
                .isInstanceOf(CancellationException.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(TO_CENTS, Migration.completed(2)))
                .withMessageContaining("the same migrations");
        assertThat(
                        prices(
                                TO_CENTS,
                                PLUS_ONE,
                                step(3, CENTS, CENTS, old -> new Cents(2 * old.price))))
                .isEqualTo(LongStream.range(0, 600).mapToObj(key -> 200 * key + 2).toList());
    }

    /**
     * Release 0.4.0 wrote the archive. Each bucket has 600 records, whose prices in euros equal
     * their keys, and the index of prices. Its migration was paused after 512 records. The bucket
     * "skipping" had two pending migrations, of which the first did the work of both.
     */
    @Test
    void run_thatRelease0cce96beBegan_isFinishedOnlyWithTheSameFunctions(@TempDir Path store)
            throws IOException {
        GoldenArchive.unpack("typed-migrating-0cce96be.zip", store);
        Map<String, List<Migration<Cents>>> programs =
                Map.of(
                        "same",
                        List.of(TO_CENTS),
                        "skipping",
                        List.of(TO_CENTS, Migration.completed(2)));

        try (LogKV old = LogKV.open(store)) {
            for (var wrong : List.of(List.of(TO_CENTS), List.of(TO_CENTS, PLUS_ONE))) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> old.bucket("skipping", KEYS, CENTS, List.of(), wrong))
                        .withMessageContaining("Migration.completed(2)");
            }
            programs.forEach((name, migrations) ->
                    assertThat(
                                    old
                                            .bucket(
                                                    name,
                                                    KEYS,
                                                    CENTS,
                                                    List.of(BY_PRICE),
                                                    migrations)
                                            .query(BY_PRICE)
                                            .stream())
                            .hasSize(600)
                            .allMatch(each -> each.value().price == 100 * each.key()));
        }
    }

    @Test
    void load_whoseSourceOutlastsAMigration_storesNothing() {
        Stream<TypedEntry<Long, Euros>> source =
                Stream.of(9L, 10L)
                        .filter(key -> key == 9 || prices(TO_CENTS).isEmpty())
                        .map(key -> new TypedEntry<>(key, new Euros(9)));

        assertThatIllegalStateException().isThrownBy(() -> euros.load(source));
        assertThat(prices(TO_CENTS)).containsExactly(100L, 200L, 300L);
    }
}
