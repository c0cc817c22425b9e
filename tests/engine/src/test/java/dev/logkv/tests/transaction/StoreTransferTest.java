package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.tests.support.TreeStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests concurrent bank-transfer transactions, buffered and synced, during flushes and compactions.
 * The total balance must never change.
 */
class StoreTransferTest {

    private static final Codec<Long> NUMBER = Codec.ofLong();
    private static final int ACCOUNTS = 12;
    private static final long OF_EACH = 1_000;
    private static final int THREADS = 6;
    private static final int TRANSFERS = 250;

    @TempDir private Path temp;

    @Test
    void transfers_onManyThreads_loseAndCreateNothing() throws Exception {
        try (LogKV db = TreeStore.open(temp);
                ExecutorService threads = Executors.newFixedThreadPool(THREADS + 1)) {
            Bucket accounts = db.bucket("accounts");
            for (int i = 0; i < ACCOUNTS; i++) {
                accounts.put(key(i), NUMBER.encode(OF_EACH));
            }
            List<Callable<Long>> work = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                SplittableRandom random = new SplittableRandom(i);
                Durability durability = i % 2 == 0 ? Durability.SYNC : Durability.BUFFERED;
                work.add(() -> transfer(db, accounts, random, durability));
            }
            work.add(() -> audit(db, accounts));
            long moved = 0;
            for (Future<Long> done : threads.invokeAll(work)) {
                moved += done.get();
            }
            assertThat(moved).isPositive();
            assertThat(total(db, accounts)).isEqualTo(ACCOUNTS * OF_EACH);
            assertThat(NUMBER.decode(Objects.requireNonNull(db.get(key(0))))).isEqualTo(moved);
        }
    }

    private static byte[] key(int account) {
        return new byte[] {(byte) account};
    }

    private static long transfer(
            LogKV db, Bucket accounts, SplittableRandom random, Durability durability) {
        long moved = 0;
        for (int i = 0; i < TRANSFERS; i++) {
            byte[] from = key(random.nextInt(ACCOUNTS));
            byte[] to = key(random.nextInt(ACCOUNTS));
            long amount = random.nextInt(1, 900);
            moved +=
                    db.transact(
                            transaction -> {
                                long left = balance(transaction, accounts, from) - amount;
                                if (left < 0) {
                                    return 0L;
                                }
                                transaction.put(accounts, from, NUMBER.encode(left));
                                long more = balance(transaction, accounts, to) + amount;
                                transaction.put(accounts, to, NUMBER.encode(more));
                                return amount;
                            },
                            durability);
        }
        db.add(key(0), moved, durability);
        return moved;
    }

    private static long balance(Transaction transaction, Bucket accounts, byte[] key) {
        return NUMBER.decode(Objects.requireNonNull(transaction.get(accounts, key)));
    }

    /** Checks the total repeatedly while the transfers run. */
    private static long audit(LogKV db, Bucket accounts) {
        for (int i = 0; i < TRANSFERS; i++) {
            assertThat(total(db, accounts)).isEqualTo(ACCOUNTS * OF_EACH);
            if (i % 25 == 0) {
                db.flush();
            }
        }
        return 0;
    }

    private static long total(LogKV db, Bucket accounts) {
        return db.transact(transaction -> total(transaction, accounts));
    }

    private static long total(Transaction transaction, Bucket accounts) {
        long total = 0;
        try (Cursor cursor = transaction.scan(accounts, Range.all())) {
            while (cursor.next()) {
                total += NUMBER.decode(cursor.value());
            }
        }
        return total;
    }
}
