package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.testkit.crash.Change;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class BackgroundScrubTest {

    private static final long HOUR_MILLIS = 3_600_000;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void scrub_bitFlippedInDataThatIsNeverRead_reportsTheFile() throws IOException {
        for (int round = 0; round < 40; round++) {
            try (FlippableStore store = new FlippableStore(Options.builder())) {
                fill(store, 40, 100);
                store.advance(5_000); // the first passes find nothing
                String name =
                        store.files().keySet().stream()
                                .filter(file -> file.endsWith(".table"))
                                .findFirst()
                                .orElseThrow();
                int size = store.files().get(name).length;
                store.flip(name, size - 1 - random.nextInt(round % 2 == 0 ? size : 800), 4);

                store.advance(20_000);

                assertThat(reported(store)).as("round %s", round).containsExactly(name);
            }
        }
    }

    @Test
    void scrub_corruptLargeValue_listsItsKey() throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder())) {
            byte[] value = fill(store, 100, 2_000);
            store.flipIn(value);

            store.advance(5_000);

            assertThat(store.db().stats().corruptFiles())
                    .flatMap(Stats.CorruptFile::ranges)
                    .hasSize(1);
        }
    }

    @Test
    void scrub_intactIdleStore_reportsNothingAndRarelyRuns() throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder())) {
            fill(store, 100, 2_000);
            store.advance(2 * HOUR_MILLIS);
            long runs = runs(store);

            store.advance(10 * HOUR_MILLIS);

            assertThat(runs(store) - runs).isEqualTo(10);
            assertThat(reported(store)).isEmpty();
        }
    }

    @Test
    void scrub_lowRate_takesAsLongAsTheRateSays() throws IOException {
        int found = 0;
        for (int round = 0; round < 10; round++) {
            try (FlippableStore store =
                    new FlippableStore(Options.builder().scrubBytesPerSecond(1_000))) {
                store.advance(round); // varies the start
                store.flipIn(fill(store, 1_000, 200));

                store.advance(10_000);
                found += reported(store).size();
                store.advance(1_000_000);

                assertThat(reported(store)).hasSize(1);
            }
        }
        assertThat(found).isLessThan(4);
    }

    /** One run verifies a few percent of the store. */
    @Test
    void scrub_shortRuns_coverTheStoreTogether() throws IOException {
        for (int valueBytes : new int[] {200, 2_000}) {
            try (FlippableStore store =
                    new FlippableStore(Options.builder().scrubBytesPerSecond(10_000))) {
                store.flipIn(fill(store, 200_000 / valueBytes, valueBytes));

                for (int run = 0; run < 200 && reported(store).isEmpty(); run++) {
                    store.reopen();
                    store.advance(1_500);
                }

                assertThat(reported(store)).hasSize(1);
            }
        }
    }

    @Test
    void scrub_disabled_hasNoTask() throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder().scrubBytesPerSecond(0))) {
            store.flipIn(fill(store, 40, 100));

            store.advance(HOUR_MILLIS);

            assertThat(reported(store)).isEmpty();
            assertThat(runs(store)).isZero();
        }
    }

    /** Fills and compacts a store, and returns a value from its second half. */
    private byte[] fill(FlippableStore store, int count, int valueBytes) {
        byte[] chosen = {};
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            store.db().put(Change.bytes("k" + (100_000 + i)), value);
            chosen = i == count * 3 / 4 ? value : chosen;
        }
        store.db().compact();
        return chosen;
    }

    private static List<String> reported(FlippableStore store) {
        return store.events.stream()
                .filter(Event.TaskFailed.class::isInstance)
                .map(event ->
                        ((LogKVException.Corruption) ((Event.TaskFailed) event).cause()).file())
                .toList();
    }

    private static long runs(FlippableStore store) {
        return store.db().stats().tasks().stream()
                .filter(task -> task.name().equals("scrub"))
                .mapToLong(Stats.TaskStats::runs)
                .sum();
    }
}
