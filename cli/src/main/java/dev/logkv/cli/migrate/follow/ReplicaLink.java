package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Node;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.RespInput;
import dev.logkv.cli.migrate.connect.Spool;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A replication connection to the source, on which this process acts as a replica. After the
 * snapshot, a thread receives the replication stream into a {@link Spool}, however slow the target
 * is, so that the source need not buffer it. That thread also reconnects.
 */
final class ReplicaLink implements AutoCloseable {
    private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w+) (\\d{1,18})");
    private static final Pattern PARTIAL = Pattern.compile("\\+CONTINUE(?: (\\w+))?");

    /**
     * The header prefix of a diskless snapshot, whose length is not known in advance. The rest of
     * the header is a delimiter that marks the snapshot's end.
     */
    private static final String MARKED = "$EOF:";

    /**
     * The interval between {@code REPLCONF ACK}s. It is short because, after a diskless snapshot,
     * the source waits for an acknowledgement before it starts the stream.
     */
    private static final Duration ACK_INTERVAL = Duration.ofMillis(100);

    private final Login login;
    private final Duration timeout;
    private final ProgressReporter progress;
    private final Spool spool = new Spool();
    private final Thread receiver =
            Thread.ofPlatform().name("logkv-replica").daemon().unstarted(this::receive);

    private volatile @Nullable Node node;
    private volatile String history = "?";
    private volatile long received;
    private volatile long applied;
    private volatile boolean isClosed;
    private volatile boolean hasReconnected;
    private volatile @Nullable RuntimeException failure;
    private volatile @Nullable OutOfMemoryError shortage;

    ReplicaLink(Login login, Duration timeout, ProgressReporter progress) {
        this.login = login;
        this.timeout = timeout;
        this.progress = progress;
    }

    /**
     * Receives a snapshot into a file, and starts receiving the stream. May be called again if it
     * throws an {@link Outage}.
     */
    void start(FileChannel file) {
        Node link = connect();
        try {
            file.truncate(0);
            progress.describe(
                    () -> "receiving the snapshot: " + Humanize.bytes(link.input.position()));
            Runnable tick = () -> progress.advance(0);
            String reply = request(link, "?", -1, tick);
            Matcher full = FULL.matcher(reply);
            if (!full.matches()) {
                throw RespInput.unexpected(reply);
            }
            history = full.group(1);
            received = Long.parseLong(full.group(2));
            applied = received;
            readSnapshot(
                    link.input,
                    nextLine(link, tick),
                    part -> {
                        Spool.write(file, part);
                        tick.run();
                    });
        } catch (IOException e) {
            throw link.broken(e);
        }
        receiver.start();
    }

    /** Returns the replication id, which says what history the offsets refer to. */
    String history() {
        return history;
    }

    long receivedOffset() {
        return received;
    }

    long appliedOffset() {
        return applied;
    }

    /** Sets the offset that is acknowledged to the source. */
    void setAppliedOffset(long offset) {
        applied = offset;
    }

    /** Waits for the next bytes of the stream. */
    int read(byte[] buffer) {
        do {
            check();
        } while (!spool.await(ACK_INTERVAL.toMillis()));
        return spool.read(buffer, 0, buffer.length);
    }

    /** Rethrows the failure of the receiving thread, if it has failed. */
    void check() {
        progress.advance(0);
        if (hasReconnected) {
            hasReconnected = false;
            progress.say("the replication link broke, and has resumed where it was");
        }
        boolean isAlive = receiver.isAlive();
        if (failure != null) {
            throw failure;
        }
        if (shortage != null) {
            throw shortage;
        }
        if (!isAlive) {
            throw new IllegalStateException("the thread that receives the stream has died");
        }
    }

    private static void readSnapshot(RespInput input, String header, Consumer<ByteBuffer> parts)
            throws IOException {
        if (!header.startsWith(MARKED)) {
            input.transfer(RespInput.number('$', header), parts);
            return;
        }
        ByteBuffer mark = StandardCharsets.ISO_8859_1.encode(header.substring(MARKED.length()));
        ByteBuffer tail = ByteBuffer.allocate(0);
        while (!tail.equals(mark)) {
            ByteBuffer next = input.some(Long.MAX_VALUE);
            tail =
                    ByteBuffer.allocate(tail.remaining() + next.remaining())
                            .put(tail)
                            .put(next)
                            .flip();
            int content = Math.max(0, tail.remaining() - mark.remaining());
            parts.accept(tail.slice(0, content));
            tail.position(content);
        }
    }

    private void receive() {
        try {
            while (!isClosed) {
                try {
                    pump(Objects.requireNonNull(node));
                } catch (IOException _) {
                    reconnect();
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        } catch (OutOfMemoryError e) {
            shortage = e;
        } finally {
            disconnect();
        }
    }

    private void pump(Node link) throws IOException {
        link.setTimeout(ACK_INTERVAL);
        long heardNanos = Pace.REAL.nanos();
        long ackNanos = heardNanos - ACK_INTERVAL.toNanos();
        while (!isClosed) {
            if (Pace.REAL.hasPassed(ACK_INTERVAL, ackNanos)) {
                link.send(List.of(Request.keyless("REPLCONF", "ACK", applied)));
                ackNanos = Pace.REAL.nanos();
            }
            try {
                store(link.input.some(Long.MAX_VALUE));
                heardNanos = Pace.REAL.nanos();
            } catch (SocketTimeoutException e) {
                if (Pace.REAL.hasPassed(timeout, heardNanos)) {
                    throw e;
                }
            }
        }
    }

    private synchronized void store(ByteBuffer bytes) {
        if (!isClosed) {
            received += bytes.remaining();
            spool.append(bytes);
        }
    }

    private void reconnect() {
        for (long since = Pace.REAL.nanos(); !isClosed; Pace.REAL.pause()) {
            try {
                resume(request(connect(), history, received + 1, () -> {}));
                return;
            } catch (IOException | Outage e) {
                if (Pace.REAL.hasPassed(timeout, since)) {
                    throw CommandFailure.unusable(
                            "the replication link is down: " + e.getMessage());
                }
            }
        }
    }

    /**
     * Handles the {@code PSYNC} reply after a reconnect. If the source cannot resume and has a new
     * replication id, this fails instead of taking a new snapshot: a restarted source may be empty,
     * and the target then has the only copy of the data.
     */
    private void resume(String reply) {
        Matcher partial = PARTIAL.matcher(reply);
        Matcher full = FULL.matcher(reply);
        if (partial.matches()) {
            history = Objects.requireNonNullElse(partial.group(1), history);
            hasReconnected = true;
        } else if (!full.matches()) {
            throw RespInput.unexpected(reply);
        } else if (full.group(1).equals(history)) {
            throw new Resync(
                    "the replication link broke, and the source's repl-backlog-size was too small to resume it");
        } else {
            throw CommandFailure.unusable(
                    "the source has restarted or was replaced, and may have lost data that the target has");
        }
    }

    private Node connect() {
        disconnect();
        var link = new Node(login, login.endpoint, timeout);
        node = link;
        // Announce a very high version, because Valkey limits a snapshot to what the replica's
        // version can read. Redis refuses that option, so its reply is ignored.
        link.send(
                List.of(
                        Request.keyless("REPLCONF", "capa", "eof", "capa", "psync2"),
                        Request.keyless("REPLCONF", "version", "255.0.0")));
        Refusal refusal = link.receive(2, ElementLimit.BYTES_MAX).getFirst().refusal();
        if (refusal != null) {
            throw noReplicas(refusal);
        }
        return link;
    }

    private static String request(Node link, String id, long offset, Runnable tick)
            throws IOException {
        link.send(List.of(Request.keyless("PSYNC", id, offset)));
        return nextLine(link, tick);
    }

    /** Skips the empty lines that the source sends while it prepares a snapshot. */
    private static String nextLine(Node link, Runnable tick) throws IOException {
        String line;
        do {
            tick.run();
            line = link.input.line();
        } while (line.isEmpty());
        if (line.startsWith("-")) {
            throw noReplicas(link.refusal(line.substring(1)));
        }
        return line;
    }

    private static CommandFailure noReplicas(Refusal refusal) {
        return CommandFailure.unusable(
                "--follow needs REPLCONF and PSYNC, but " + refusal.reason());
    }

    private void disconnect() {
        Node link = node;
        if (link != null) {
            link.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        disconnect();
        spool.close();
    }
}
