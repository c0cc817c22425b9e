package dev.logkv.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows the steps of task pages as docs/operate/start-and-stop.md tells a reader to. It leaves
 * servers running, waits for their logs, repeats the commands that check a state, and uses the
 * times and ids that it has seen. Not thread-safe.
 */
final class Operator {
    private static final Pattern SERVE = Pattern.compile("logkv serve \\S+ --port (\\d+)");
    private static final Pattern SHUTDOWN = Pattern.compile("redis-cli -p (\\d+) shutdown");
    private static final Pattern CHECK = Pattern.compile(" info | cluster status |^cat ");
    private static final String READY = "... ready for Redis clients ...\n";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** Shell functions that wait for the server on a port to exit, and that kill it. */
    private static final String FUNCTIONS =
            """
            stopped() { [ ! -f $1.pid ] || wait $(cat $1.pid); } 2>/dev/null
            crash() { kill -9 $(cat $1.pid); stopped $1; }\
            """;

    private final Terminal terminal;
    private final Map<String, String> samples = new HashMap<>();

    /** Reads of the logs of new servers. Nodes wait for each other, so all are started first. */
    private final List<Step> starts = new ArrayList<>();

    /** A command that only prints something else does not keep the later ones from running. */
    private final List<String> mismatches = new ArrayList<>();

    Operator(Terminal terminal) {
        this.terminal = terminal;
    }

    void follow(List<Step> steps) throws IOException {
        terminal.type(FUNCTIONS);
        try {
            for (Step step : steps) {
                take(step);
            }
            awaitStarts();
        } catch (AssertionError stuck) {
            mismatches.add(stuck.toString());
        }
        assertThat(mismatches).isEmpty();
    }

    private void take(Step step) throws IOException {
        Matcher serve = SERVE.matcher(step.command());
        if (serve.lookingAt()) {
            start(step, serve.group(1));
            return;
        }
        awaitStarts();
        if (CHECK.matcher(step.command()).find()) {
            await(step);
            return;
        }
        String output = type(step);
        if (!step.pattern().matcher(output).matches()) {
            mismatches.add(
                    "$ " + step.command() + "\n" + output + "but the page shows:\n" + step.shown());
        }
        Matcher shutdown = SHUTDOWN.matcher(step.command());
        if (shutdown.matches()) {
            terminal.type("stopped " + shutdown.group(1));
        }
    }

    /** The lines that the page shows are an excerpt of the server's log. */
    private void start(Step step, String port) throws IOException {
        terminal.type(
                ": >%2$s.log; %1$s >>%2$s.log 2>&1 & echo $! >%2$s.pid"
                        .formatted(step.commandWith(samples), port));
        String shown = step.shown().contains("ready for") ? step.shown() : step.shown() + READY;
        starts.add(new Step("cat " + port + ".log", shown.replace("\n", "\n...\n")));
    }

    private void awaitStarts() throws IOException {
        for (Step start : starts) {
            await(start);
        }
        starts.clear();
    }

    private void await(Step step) throws IOException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        String output = type(step);
        while (!step.pattern().matcher(output).matches() && System.nanoTime() - deadline < 0) {
            terminal.type("sleep 0.2");
            output = type(step);
        }
        assertThat(output).as(() -> step.command() + terminal.logs()).matches(step.pattern());
    }

    /** Returns what a terminal would show, which includes standard error. */
    private String type(Step step) throws IOException {
        String output = terminal.type("{ " + step.commandWith(samples) + "\n} 2>&1");
        samples.putAll(step.samplesIn(output));
        return output;
    }
}
