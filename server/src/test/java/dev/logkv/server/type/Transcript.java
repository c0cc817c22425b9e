package dev.logkv.server.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks commands against a table of their replies. */
public final class Transcript {
    static final String WRONG_TYPE =
            "-WRONGTYPE Operation against a key holding the wrong kind of value";

    private Transcript() {}

    /** Runs lines of the form {@code command => reply}. {@code WRONGTYPE} stands for that error. */
    public static void expect(TestServer server, String lines) {
        for (String line : lines.lines().toList()) {
            String[] parts = line.split(" => ", 2);
            server.expect(parts[0], parts[1].equals("WRONGTYPE") ? WRONG_TYPE : parts[1]);
        }
    }

    /**
     * Runs lines of the form {@code command => [event key, ...]}. Also checks that the key {@code
     * k} is dirty for {@code WATCH} exactly if it has an event.
     */
    public static void expectEvents(TestServer server, String lines) {
        server.expect("CONFIG SET notify-keyspace-events EA", "+OK");
        RespClient subscriber = server.connect();
        RespClient watcher = server.connect();
        subscriber.run("PSUBSCRIBE __keyevent@0__:*");
        for (String line : lines.lines().toList()) {
            String[] parts = line.split(" => ", 2);
            watcher.run("WATCH k");
            assertThat(server.run(parts[0])).as(line).doesNotStartWith("-");
            server.run("PUBLISH __keyevent@0__:end end");
            var events = new ArrayList<String>();
            for (String event = next(subscriber);
                    !event.equals("end end");
                    event = next(subscriber)) {
                events.add(event);
            }
            assertThat(events.toString()).as(line).isEqualTo(parts[1]);
            watcher.run("MULTI");
            assertThat(watcher.run("EXEC"))
                    .as(line)
                    .isEqualTo(
                            events.stream().anyMatch(event -> event.endsWith(" k"))
                                    ? "*nil"
                                    : "[]");
        }
    }

    /** Runs a command with arguments made from each of the numbers 0 to count - 1. */
    public static void fill(
            TestServer server, String command, int count, IntFunction<String> arguments) {
        String all = IntStream.range(0, count).mapToObj(arguments).collect(Collectors.joining(" "));
        server.expect(command + " " + all, ":" + count);
    }

    private static String next(RespClient subscriber) {
        return subscriber.read().replaceFirst(".*:([\\w.]+), (\\w+)]", "$1 $2");
    }
}
