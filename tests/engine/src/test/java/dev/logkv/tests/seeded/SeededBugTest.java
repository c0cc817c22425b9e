package dev.logkv.tests.seeded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mutation tests: compiles the engine with one seeded bug at a time, and finds a case of a {@link
 * SmallSuite} that fails with the bug and passes without it. {@code -Dlogkv.only} selects bugs by
 * name. No other option has an effect.
 */
@Tag("slow")
class SeededBugTest {

    private record Case(String suite, int index) {
        @Nullable Throwable runOn(PatchedEngine engine) {
            return engine.run(suite, index);
        }

        @Override
        public String toString() {
            return suite + "#" + index;
        }
    }

    @Test
    @InSuite("bugs")
    void suites_engineWithOneMistake_noticeIt() throws IOException {
        List<SeededBug> bugs =
                SeededBugs.all().stream().filter(bug -> Effort.selects(bug.name())).toList();
        List<String> missed = new ArrayList<>();
        Set<Case> failing = new LinkedHashSet<>();
        for (SeededBug bug : bugs) {
            Case found = firstFailing(bug);
            if (found == null) {
                missed.add(bug.name());
            } else {
                failing.add(found);
            }
        }
        System.out.printf(
                Locale.ROOT,
                "seeded bugs: %d of %d noticed, by %d cases\n",
                bugs.size() - missed.size(),
                bugs.size(),
                failing.size());

        assertThat(bugs).isNotEmpty();
        assertThat(missed).as("bugs that no case notices").isEmpty();
        PatchedEngine correct = PatchedEngine.withoutBug();
        for (Case control : failing) {
            assertThat(control.runOn(correct)).as("%s without a bug", control).isNull();
        }
    }

    /** Compiles one bug of every file at a time, because each run of the compiler is slow. */
    @Test
    void bugs_all_fitTheirSourcesAndCompile() throws IOException {
        List<SeededBug> left = new ArrayList<>(SeededBugs.all());
        while (!left.isEmpty()) {
            Map<String, SeededBug> byFile = new HashMap<>();
            left.removeIf(bug -> byFile.putIfAbsent(bug.source(), bug) == null);
            assertThat(PatchedEngine.with(List.copyOf(byFile.values()))).isNotNull();
        }
    }

    private static @Nullable Case firstFailing(SeededBug bug) throws IOException {
        long began = System.nanoTime();
        PatchedEngine engine = PatchedEngine.with(bug);
        for (String name : bug.caughtBy()) {
            String[] parts = name.split("#", 2);
            int first = parts.length == 1 ? 0 : Integer.parseInt(parts[1]);
            int cases = engine.cases(parts[0]).size();
            for (int i = 0; i < cases; i++) {
                Case tried = new Case(parts[0], (first + i) % cases);
                Throwable failure = tried.runOn(engine);
                if (failure != null) {
                    System.out.printf(
                            Locale.ROOT,
                            "seeded bug: %s; noticed by '%s' in %d ms: %.160s\n",
                            bug.name(),
                            tried,
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began),
                            String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
                    return tried;
                }
            }
        }
        return null;
    }
}
