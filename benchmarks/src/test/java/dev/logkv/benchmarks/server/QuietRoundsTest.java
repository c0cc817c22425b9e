package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.server.QuietRounds.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The choice among the attempts of a round, whose results here are their numbers from 0. */
class QuietRoundsTest {

    private final QuietRounds rounds = new QuietRounds();
    private final AtomicInteger made = new AtomicInteger();
    private final List<String> progress = new ArrayList<>();

    @Test
    void choose_pauseBelowTheLimit_keepsTheFirstAttempt() throws Exception {
        assertThat(choose(19, 0)).isEqualTo(new Attempt<>(0, 19));
        assertThat(made).hasValue(1);
        assertThat(rounds.describe()).endsWith(": 0.");
    }

    @Test
    void choose_pause_repeatsUntilThereIsNone() throws Exception {
        assertThat(choose(100, 0, 0)).isEqualTo(new Attempt<>(1, 0));
        assertThat(made).hasValue(2);
        assertThat(progress).singleElement().asString().contains("100 ms");
        assertThat(rounds.describe()).endsWith(": 1.");
    }

    @Test
    void choose_pauseInEveryAttempt_keepsTheShortestAndSaysSo() throws Exception {
        assertThat(choose(100, 20, 50, 0)).isEqualTo(new Attempt<>(1, 20));
        assertThat(made).hasValue(3);
        assertThat(rounds.describe()).contains("in all 3 attempts: 1.");
    }

    private Attempt<Integer> choose(double... pauseMillis) throws Exception {
        return rounds.choose(
                () -> new Attempt<>(made.get(), pauseMillis[made.getAndIncrement()]),
                progress::add);
    }
}
