package dev.logkv.cli.demo;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.nio.charset.StandardCharsets;

/**
 * Bank accounts with transfers in transactions, so that the total never changes. An example of how
 * an application uses transactions. Thread-safe.
 */
final class Accounts {

    static final int COUNT = 10;

    /** The invariant total of all accounts. */
    static final long SUM = 10_000;

    private final LogKV db;
    private final Bucket accounts;

    Accounts(LogKV db) {
        this.db = db;
        accounts = db.bucket("accounts");
    }

    /**
     * The balance of one account, or the total of all.
     *
     * @param money in whole units
     * @param transfers the number of transfers; each counts for both of its accounts
     */
    record Balance(long money, long transfers) {

        private static Balance of(byte[] value) {
            String[] parts = new String(value, StandardCharsets.UTF_8).split(",");
            return new Balance(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        private byte[] value() {
            return (money + "," + transfers).getBytes(StandardCharsets.UTF_8);
        }

        private Balance after(long received) {
            return new Balance(money + received, transfers + 1);
        }
    }

    /** Gives each account the same share. */
    void open() {
        byte[] share = new Balance(SUM / COUNT, 0).value();
        db.write(batch -> {
            for (int number = 0; number < COUNT; number++) {
                batch.put(accounts, key(number), share);
            }
        });
    }

    /** Transfers money, and returns false if the payer has too little. */
    boolean move(int payer, int payee, long money) {
        return db.transact(transaction -> {
            Balance before = balance(transaction, payer);
            if (before.money() < money) {
                return false;
            }
            transaction.put(accounts, key(payer), before.after(-money).value());
            Balance other = balance(transaction, payee);
            transaction.put(accounts, key(payee), other.after(money).value());
            return true;
        });
    }

    private Balance balance(Transaction transaction, int number) {
        return Balance.of(requireNonNull(transaction.get(accounts, key(number))));
    }

    private static byte[] key(int number) {
        return Integer.toString(number).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the total of all accounts. */
    Balance total() {
        long money = 0;
        long transfers = 0;
        try (Cursor cursor = accounts.scan(Range.all())) {
            while (cursor.next()) {
                Balance balance = Balance.of(cursor.value());
                money += balance.money();
                transfers += balance.transfers();
            }
        }
        return new Balance(money, transfers);
    }
}
