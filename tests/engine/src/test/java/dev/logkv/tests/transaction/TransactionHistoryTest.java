package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the reads and conflicts of random, interleaved transactions with a model; see {@link
 * TransactionHistory}.
 *
 * <p>System properties: {@code logkv.transactions.count} is the total number of transactions, and
 * {@code logkv.transactions.seed} the first seed.
 */
@Tag("slow")
class TransactionHistoryTest {

    private static final long SEED = Long.getLong("logkv.transactions.seed", 1);
    private static final int COUNT = Integer.getInteger("logkv.transactions.count", 2_000);

    private static final int OF_ONE_STORE = 2_000;

    @Test
    void randomHistories_readAndConflictLikeTheModel() {
        run(COUNT, OF_ONE_STORE, TransactionHistory::new);
    }

    /** Fewer, because each transaction makes hundreds of calls. */
    @Test
    @Tag("long")
    void deleteHeavyHistories_readAndConflictLikeTheModel() {
        run(COUNT / 20, OF_ONE_STORE / 10, DeleteHeavyTransactions::history);
    }

    private static void run(int count, int ofOneStore, LongFunction<TransactionHistory> histories) {
        int committed = 0;
        int conflicts = 0;
        for (long seed = SEED; committed + conflicts < count; seed++) {
            TransactionHistory history = histories.apply(seed);
            try {
                history.run(ofOneStore);
            } catch (Throwable failure) {
                throw new AssertionError(
                        "-Dlogkv.transactions.seed=" + seed + " at step " + history.step(),
                        failure);
            }
            committed += history.committed();
            conflicts += history.conflicts();
        }
        System.out.printf(
                Locale.ROOT,
                "%,d transactions committed, and %,d conflicted\n",
                committed,
                conflicts);
        assertThat(committed).isGreaterThan(count / 3);
        assertThat(conflicts).isGreaterThan(count / 10);
    }
}
