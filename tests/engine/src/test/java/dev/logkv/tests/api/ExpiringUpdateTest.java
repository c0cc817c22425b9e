package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests atomic updates that set or keep an entry's expiry time. */
class ExpiringUpdateTest {

    private static final byte[] KEY = bytes("key");
    private static final byte[] ONE = Codec.ofLong().encode(1L);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final LogKV db = SimulatedStore.open(fs, Options.defaults(), 1, clock).db();

    @AfterEach
    void close() {
        db.close();
        fs.close();
    }

    @Test
    void everyUpdate_everyExpiry_followsFromTheOldEntry() {
        List<Consumer<Expiry>> updates =
                List.of(
                        e -> db.add(KEY, 1, e),
                        e -> db.compareAndSet(KEY, db.get(KEY), ONE, e),
                        e -> db.compute(KEY, ignored -> ONE, e),
                        e -> db.asMap(KeyCodec.ofString(), Codec.ofLong(), e).put("key", 1L),
                        e ->
                                db.asMap(KeyCodec.ofString(), Codec.ofLong(), e)
                                        .merge("key", 1L, Long::sum),
                        e ->
                                db.transact(t ->
                                        t.asMap(db, KeyCodec.ofString(), Codec.ofLong(), e)
                                                .put("key", 1L)));
        Instant old = clock.instant().plusSeconds(10);
        Instant next = clock.instant().plus(MINUTE);
        for (Consumer<Expiry> update : updates) {
            check(() -> update.accept(Expiry.never()), old, null, null);
            check(() -> update.accept(Expiry.after(MINUTE.minusNanos(1))), old, next, next);
            check(() -> update.accept(Expiry.at(next)), old, next, next);
            check(() -> update.accept(Expiry.keep()), old, old, null);
            check(() -> update.accept(Expiry.keepOrAfter(MINUTE)), old, old, next);
        }
    }

    private void check(
            Runnable update, Instant old, @Nullable Instant overOld, @Nullable Instant otherwise) {
        db.put(KEY, ONE, old);
        assertThat(expiryAfter(update)).as("expiring").isEqualTo(overOld);
        db.put(KEY, ONE);
        assertThat(expiryAfter(update)).as("permanent").isEqualTo(otherwise);
        db.put(KEY, ONE, clock.instant());
        assertThat(expiryAfter(update)).as("expired").isEqualTo(otherwise);
        db.delete(KEY);
        assertThat(expiryAfter(update)).as("absent").isEqualTo(otherwise);
    }

    private @Nullable Instant expiryAfter(Runnable update) {
        update.run();
        return requireNonNull(db.entry(KEY)).expiry();
    }

    @ParameterizedTest
    @EnumSource
    void add_windowHasPassed_countsFromZero(Durability durability) {
        for (int i = 0; i < 7; i++) {
            assertThat(db.add(KEY, 1, Expiry.keepOrAfter(MINUTE), durability)).isEqualTo(i % 3 + 1);
            clock.advance(20_000);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lease_isRenewedByItsHolderOnly(Durability durability) {
        Expiry term = Expiry.after(MINUTE);
        byte[] other = bytes("other");
        assertThat(db.putIfAbsent(KEY, ONE, term, durability)).isNull();
        clock.advance(40_000);
        assertThat(db.compareAndSet(KEY, ONE, ONE, term, durability)).isTrue();
        clock.advance(40_000);
        assertThat(db.putIfAbsent(KEY, other, term, durability)).isEqualTo(ONE);
        assertThat(db.compareAndSet(KEY, other, other, term, durability)).isFalse();
        clock.advance(20_000);
        assertThat(db.compareAndSet(KEY, ONE, ONE, term, durability)).isFalse();
        assertThat(expiryAfter(() -> db.putIfAbsent(KEY, other, term)))
                .isEqualTo(clock.instant().plus(MINUTE));
    }

    @Test
    void compute_valueExpiresInTheFunction_runsAgainOnTheAbsentKey() {
        db.put(KEY, ONE, MINUTE);
        db.compute(
                KEY,
                old -> {
                    clock.advance(60_000);
                    return old == null ? bytes("new") : old;
                },
                Expiry.keepOrAfter(MINUTE));
        assertThat(db.entry(KEY))
                .isEqualTo(new Entry(KEY, bytes("new"), clock.instant().plus(MINUTE)));
    }

    @ParameterizedTest
    @EnumSource
    void update_invalidTime_writesNothing(Durability durability) {
        assertThatIllegalArgumentException().isThrownBy(() -> Expiry.after(Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Expiry.keepOrAfter(Duration.ofSeconds(Long.MAX_VALUE)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.add(KEY, 1, Expiry.at(Instant.MAX), durability));
        assertThat(db.add(KEY, 1)).isEqualTo(1);
    }
}
