package dev.logkv.tests.transaction;

import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.model.RandomKeys;
import dev.logkv.tests.transaction.TransactionHistory.Pair;
import dev.logkv.tests.transaction.TransactionModel.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Extra steps for a {@link TransactionHistory} over many keys: the store and its transactions
 * drain, expire and refill runs of adjacent keys, and scan across them repeatedly. Transactions
 * also roll back, after which none of their deletions may hide a key from another reader.
 */
public final class DeleteHeavyTransactions {

    private static final int KEYS = 250;
    private static final int TTL_MILLIS_MAX = 1_500;

    private final TransactionHistory history;
    private final SplittableRandom random;
    private final VirtualClock clock;

    private DeleteHeavyTransactions(TransactionHistory history) {
        this.history = history;
        this.random = history.random();
        this.clock = history.clock();
    }

    /** Returns a history in which half of the steps are delete-heavy. */
    public static TransactionHistory history(long seed) {
        RandomKeys keys = RandomKeys.sorted(seed, KEYS + 1);
        return new TransactionHistory(
                seed,
                IntStream.rangeClosed(0, KEYS).mapToObj(keys::at).toList(),
                history -> new DeleteHeavyTransactions(history).step());
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 8) {
            history.write(run());
        } else if (dice < 11) {
            history.write(List.of(put(key(), Long.MAX_VALUE)));
        } else if (dice < 12) {
            history.load(key());
        } else if (dice < 26) {
            scanStore();
        } else if (dice < 32) {
            lookAhead();
        } else if (dice < 55) {
            inTransaction(pair -> run().forEach(write -> history.write(pair, write)));
        } else if (dice < 63) {
            inTransaction(this::drain);
        } else if (dice < 96) {
            inTransaction(this::scan);
        } else {
            inTransaction(history::rollBack);
        }
    }

    private void inTransaction(Consumer<Pair> action) {
        Pair pair = history.anyOpen();
        if (pair != null && !isOutdated(pair)) {
            action.accept(pair);
        }
    }

    private boolean isOutdated(Pair pair) {
        return pair.model().isOutdated(clock.millis());
    }

    /**
     * Returns writes that put, expire or delete adjacent keys, some with small or nested ranges.
     */
    private List<Write> run() {
        int from = key();
        int to = Math.min(KEYS, from + random.nextInt(10, 90));
        int kind = random.nextInt(9);
        List<Write> writes = new ArrayList<>();
        for (int key = from; key < to; key++) {
            writes.add(
                    switch (random.nextInt(60) == 0 ? 0 : kind) {
                        case 0, 1, 2 -> put(key, Long.MAX_VALUE);
                        case 3 -> put(key, clock.millis() + random.nextInt(1, TTL_MILLIS_MAX));
                        case 4 -> new Write.DeleteRange(key, key + 1);
                        case 5 -> new Write.DeleteRange(key, random.nextInt(key, to) + 1);
                        default -> new Write.Delete(key);
                    });
        }
        return random.nextBoolean() ? writes : writes.reversed();
    }

    private Write put(int key, long expiryMillis) {
        return new Write.Put(key, history.nextValue(), expiryMillis);
    }

    /** Repeatedly deletes the first key, with a new cursor each time, and sometimes puts a key. */
    private void drain(Pair pair) {
        int from = random.nextBoolean() ? 0 : key();
        boolean reversed = random.nextBoolean();
        // The first write outdates a transaction whose reads have already expired.
        for (int i = random.nextInt(10, 50); i > 0 && !isOutdated(pair); i--) {
            List<Integer> first = history.read(pair, from, KEYS, reversed, 1);
            if (first.isEmpty() || isOutdated(pair)) {
                return;
            }
            history.write(pair, new Write.Delete(first.getFirst()));
            if (random.nextInt(12) == 0) {
                history.write(pair, put(key(), Long.MAX_VALUE));
            }
        }
    }

    private void scan(Pair pair) {
        int from = key();
        history.read(pair, from, random.nextInt(from, KEYS) + 1, random.nextBoolean(), limit());
    }

    private void scanStore() {
        int from = random.nextBoolean() ? 0 : key();
        history.checkStore(from, random.nextInt(from, KEYS) + 1, random.nextBoolean(), limit());
    }

    /**
     * Reads at a later time and again after the clock has gone back, with no compaction between.
     */
    private void lookAhead() {
        long now = clock.millis();
        clock.set(now + random.nextInt(2 * TTL_MILLIS_MAX));
        history.checkStore(0, KEYS, random.nextBoolean(), KEYS);
        inTransaction(pair -> {
            scan(pair);
            if (pair.model().isOutdated(clock.millis())) {
                history.rollBack(pair);
            }
        });
        clock.set(now);
        scanStore();
    }

    private int limit() {
        return random.nextInt(3) == 0 ? KEYS : random.nextInt(1, 4);
    }

    private int key() {
        return random.nextInt(KEYS);
    }
}
