package dev.logkv.tests.cluster.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client that finds a command's leader. It sends a command again only if it was certainly not
 * applied: after {@code MOVED}, {@code TRYAGAIN}, {@code CLUSTERDOWN} or a failure to connect.
 * {@code UNKNOWN} is returned, and a broken connection is an {@link UncheckedIOException}. Not
 * thread-safe.
 */
public final class ClusterClient implements AutoCloseable {
    private static final Set<String> REFUSALS = Set.of("MOVED", "TRYAGAIN", "CLUSTERDOWN");

    private final TestCluster cluster;
    private final Map<Long, RespClient> connectionsByProcess = new HashMap<>();
    private int attempts;

    /** The node that last answered or was named by a redirection, or null. */
    private TestNode target;

    ClusterClient(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Runs a command whose arguments are separated by spaces, and returns its reply as text. */
    public String run(String command) {
        return call((Object[]) command.split(" ")).toString();
    }

    /** Runs a command. An argument is a byte array, or else is converted to a string. */
    public Reply call(Object... arguments) {
        return Await.value(() -> attempt(arguments)).get();
    }

    /** Returns the node that answered the last command. */
    public TestNode lastNode() {
        return target;
    }

    @Override
    public void close() {
        connectionsByProcess.values().forEach(RespClient::close);
        connectionsByProcess.clear();
    }

    /** Returns a broken connection as a supplier that throws, so that it is not retried. */
    private Supplier<Reply> attempt(Object[] arguments) {
        List<TestNode> running = cluster.runningNodes();
        assertThat(running).as("running nodes").isNotEmpty();
        TestNode node =
                running.contains(target) ? target : running.get(attempts++ % running.size());
        target = null;
        Reply reply = null;
        for (int hops = 0; hops < 2 && running.contains(node); hops++) {
            TestNode asked = node;
            long pid = asked.pid();
            RespClient connection = connectionsByProcess.computeIfAbsent(pid, _ -> asked.connect());
            try {
                reply = connection.ask(arguments);
            } catch (UncheckedIOException e) {
                connectionsByProcess.remove(pid).close();
                return () -> {
                    throw e;
                };
            }
            if (!REFUSALS.contains(reply.errorCode())) {
                target = asked;
                Reply accepted = reply;
                return () -> accepted;
            }
            node = reply.errorCode().equals("MOVED") ? cluster.nodeAt(reply.movedTo()) : null;
        }
        throw new AssertionError(arguments[0] + " is refused: " + reply);
    }
}
