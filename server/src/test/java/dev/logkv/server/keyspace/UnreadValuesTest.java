package dev.logkv.server.keyspace;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.logkv.server.testing.TestServer;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the heap bytes that the server allocates for commands that need no values. */
class UnreadValuesTest {
    private static final int KEYS = 64;

    /**
     * Nearly the longest inline string. It is incompressible, so a flush leaves it in the value
     * log.
     */
    private static final String VALUE =
            new Random(1)
                    .ints(8_000, 'a', 'z' + 1)
                    .mapToObj(Character::toString)
                    .collect(joining());

    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listing_ofLargeValues_copiesNone(boolean expiring) {
        for (int i = 0; i < KEYS; i++) {
            server.expect("SET k" + i + " " + VALUE + (expiring ? " EX 100" : ""), "+OK");
            server.expect("HSET h f" + i + " " + VALUE, ":1");
        }
        server.store().flush(); // a scan of a memtable copies each entry to verify it
        for (String command :
                List.of(
                        "KEYS *",
                        "KEYS none",
                        "SCAN 0 COUNT 100",
                        "SCAN 0 COUNT 100 MATCH none",
                        "SCAN 0 COUNT 100 TYPE string",
                        "HKEYS h",
                        "HSCAN h 0 COUNT 100 MATCH none")) {
            assertThat(allocatedBytes(command)).as(command).isLessThan(KEYS * VALUE.length() / 4);
        }
        assertThat(allocatedBytes("RANDOMKEY")).isLessThan(8L * VALUE.length());
    }

    @Test
    void lookup_ofALargeValue_doesNotCopyIt() {
        server.expect("SET k " + VALUE, "+OK");
        server.expect("SET small v", "+OK");
        for (String command :
                List.of("EXISTS %s", "TOUCH %s", "TYPE %s", "TTL %s", "STRLEN %s", "SET %s v NX")) {
            assertThat(allocatedBytes(String.format(Locale.ROOT, command, "k")))
                    .as(command)
                    .isLessThan(
                            allocatedBytes(String.format(Locale.ROOT, command, "small"))
                                    + VALUE.length() / 2);
        }
        assertThat(allocatedBytes("GET k")).as("the count works").isGreaterThan(VALUE.length());
    }

    @Test
    void header_ofALongNameWithADeadline_isComplete() {
        String name = "n".repeat(20_000) + "end";
        server.expect("SET " + name + " " + VALUE + VALUE + " EX 100", "+OK");
        server.expect("STRLEN " + name, ":16000");
        server.expect("TTL " + name, ":100");
        server.expect("KEYS *end", "[" + name + "]");
        server.expect("KEYS *other", "[]");
        server.expect("PERSIST " + name, ":1");
        server.expect("KEYS *end", "[" + name + "]");
        server.expect("DEL " + name, ":1");
        assertThat(server.elements()).isZero();
    }

    /** Returns the least of several runs, which leaves out class loading and the timers. */
    private long allocatedBytes(String command) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<Thread> serverThreads =
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().startsWith("logkv-server"))
                        .toList();
        assertThat(serverThreads).isNotEmpty();
        long least = Long.MAX_VALUE;
        for (int run = 0; run < 3; run++) {
            long before = total(threads, serverThreads);
            assertThat(server.run(command)).as(command).doesNotStartWith("-");
            least = Math.min(least, total(threads, serverThreads) - before);
        }
        return least;
    }

    private static long total(ThreadMXBean bean, List<Thread> threads) {
        return threads.stream().mapToLong(t -> bean.getThreadAllocatedBytes(t.threadId())).sum();
    }
}
