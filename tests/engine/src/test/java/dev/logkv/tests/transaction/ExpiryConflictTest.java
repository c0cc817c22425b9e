package dev.logkv.tests.transaction;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException.Conflict;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests transactions that read sessions, of which one expires during each attempt. */
class ExpiryConflictTest {

    private static final int SESSIONS = 100;
    private static final long STEP_MILLIS = 20;
    private static final byte[] TOTAL = bytes("total");

    private final SimulatedStore store =
            SimulatedStore.open(
                    SimulatedFileSystem.inMemory(), Options.defaults(), 1, new VirtualClock());
    private final LogKV db = store.db();
    private final AtomicInteger attempts = new AtomicInteger();

    @BeforeEach
    void putSessions() {
        for (int i = 1; i <= SESSIONS; i++) {
            db.put(bytes("session" + i), TOTAL, Duration.ofMillis(i * STEP_MILLIS));
        }
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void transact_onlyReads_seesItsStartThroughout() {
        int second =
                db.transact(transaction -> {
                    count(transaction);
                    return count(transaction);
                });

        assertThat(second).isEqualTo(SESSIONS);
    }

    @ParameterizedTest
    @EnumSource
    void commit_writesAfterTheExpiry_namesIt(Durability durability) {
        Transaction transaction = db.begin();
        storeCount(transaction);

        assertNamesExpiry(() -> transaction.commit(durability));
    }

    @ParameterizedTest
    @EnumSource
    void transact_losesToExpiryEveryTime_namesIt(Durability durability) {
        assertNamesExpiry(() -> db.transact(this::storeCount, durability));
    }

    @Test
    void transact_losesToExpiry_doesNotStallWriters() {
        assertNamesExpiry(() ->
                db.transact(transaction -> {
                    assertThat(StoreAccess.hasPriority(db)).isFalse();
                    return storeCount(transaction);
                }));
    }

    @Test
    void transact_losesToAWriteAndToExpiry_namesBoth() {
        Transaction.Body<Integer, RuntimeException> body =
                transaction -> {
                    if (attempts.incrementAndGet() == 1) {
                        StoreAccess.submit(db, batch -> batch.delete(bytes("session1")));
                    }
                    return storeCount(transaction);
                };

        Conflict conflict =
                catchThrowableOfType(Conflict.class, () -> db.transact(body, Durability.SYNC));

        assertThat(conflict).hasMessageContainingAll("concurrent writes in 1 of", "expired");
    }

    @Test
    void compute_valueExpiresInTheFunction_runsAgainWithoutIt() {
        byte[] stored =
                db.compute(
                        bytes("session1"),
                        present -> {
                            store.scheduler().advance(STEP_MILLIS);
                            return bytes(present == null ? "new" : "renewed");
                        });

        assertThat(stored).isEqualTo(bytes("new"));
    }

    private void assertNamesExpiry(Runnable action) {
        Conflict conflict = catchThrowableOfType(Conflict.class, action::run);

        assertThat(conflict).hasMessageContaining("expired").hasMessageNotContaining("write");
        assertThat(conflict.isExpiry()).isTrue();
        assertThat(db.get(TOTAL)).isNull();
    }

    private int storeCount(Transaction transaction) {
        int count = count(transaction);
        transaction.put(TOTAL, bytes(Integer.toString(count)));
        return count;
    }

    private int count(Transaction transaction) {
        int count = 0;
        try (Cursor cursor = transaction.scan(Range.prefix(bytes("session")))) {
            while (cursor.next()) {
                count++;
            }
        }
        store.scheduler().advance(STEP_MILLIS);
        return count;
    }
}
