package dev.logkv.tests.cluster.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.Request;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reads the current lists from one node, whether it leads or not, without waiting for replies. A
 * paused or isolated leader thus gets reads that started after its successor's writes, which
 * ordinary clients do not send because they are waiting or have left. After {@code READONLY},
 * followers answer too. Not thread-safe.
 */
final class Prober implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestNode node;
    private final Recorder recorder;
    private final boolean isReadOnly;
    private final Queue<Sent> unanswered = new ConcurrentLinkedQueue<>();
    private CompletableFuture<RespClient> connection;
    private Thread receiver;

    private record Sent(Request request, long startNanos) {}

    Prober(TestNode node, Recorder recorder, boolean isReadOnly) {
        this.node = node;
        this.recorder = recorder;
        this.isReadOnly = isReadOnly;
    }

    /** Sends a read, or connects in the background. */
    void probe(ShardKeys keys) {
        if (receiver == null || !receiver.isAlive()) {
            unanswered.clear();
            connection = new CompletableFuture<>();
            receiver = Thread.ofPlatform().daemon().name("prober").start(this::receive);
        } else if (connection.isDone()) {
            Request request = Request.read(Request.Action.READ_LIST, keys.list.current());
            unanswered.add(new Sent(request, recorder.now()));
            try {
                connection.join().send(Commands.of(request)).flush();
            } catch (UncheckedIOException e) {
                connection.join().close();
            }
        }
    }

    @Override
    public void close() {
        if (receiver != null) {
            connection.thenAccept(RespClient::close);
            Await.until(() -> assertThat(receiver.isAlive()).as("a prober is alive").isFalse());
        }
    }

    private void receive() {
        try (RespClient opened = node.connect(TIMEOUT)) {
            if (isReadOnly && opened.ask("READONLY").isError()) {
                return;
            }
            connection.complete(opened);
            while (true) {
                Reply reply = opened.receive();
                Sent sent = unanswered.remove();
                if (isReadOnly) {
                    recorder.recordReadOnly(sent.request(), node, sent.startNanos(), reply);
                } else {
                    recorder.record(sent.request(), node, sent.startNanos(), reply);
                }
            }
        } catch (UncheckedIOException e) {
            // The node is down, or the prober is closed. A read without a reply proves nothing.
        }
    }
}
