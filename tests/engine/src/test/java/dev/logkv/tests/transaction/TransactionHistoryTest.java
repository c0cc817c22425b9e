package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.Seeds;
import java.util.Locale;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the reads and conflicts of random, interleaved transactions with a model; see {@link
 * TransactionHistory}.
 */
@Tag("slow")
@Tag("portable")
class TransactionHistoryTest {

    private static final long SEED = Effort.seed(1);
    private static final int COUNT = 2_000;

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
        Budget budget = Budget.startShare(count, 2);
        for (long seed = SEED; budget.allows(committed + conflicts); seed++) {
            TransactionHistory history = histories.apply(seed);
            try {
                history.run(ofOneStore);
            } catch (Throwable failure) {
                throw new AssertionError(
                        "-Dlogkv.seed=" + seed + " at step " + history.step(), failure);
            }
            committed += history.committed();
            conflicts += history.conflicts();
        }
        System.out.printf(
                Locale.ROOT,
                "%,d transactions committed, and %,d conflicted\n",
                committed,
                conflicts);
        assertThat(committed).isGreaterThan(Seeds.areFixed() ? count / 3 : 0);
        assertThat(conflicts).isGreaterThan(Seeds.areFixed() ? count / 10 : 0);
    }
}
