package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.connection.Transport;
import dev.logkv.server.resp.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client and its socket, in simulated time. The socket buffers some output, and reports it to the
 * server in parts, as a real one does. Of each reply, the client keeps the first line.
 */
final class Peer implements Transport {
    static final long PAUSED = 0;
    static final long PROMPT = Long.MAX_VALUE;

    private static final int SOCKET_BYTES = 128 << 10;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int SLOW_READ_MILLIS = 250;

    /** A reply's first line, and the offset in the output at which the reply ends. */
    private record Reply(String line, long end) {}

    private record Pipeline(int size, List<String> replies, Consumer<List<String>> then) {}

    private final SimulatedLoop loop;
    private final Receiver server;
    private final Queue<byte[]> input = new ArrayDeque<>();
    private final Queue<Pipeline> pipelines = new ArrayDeque<>();
    private final Queue<Reply> replies = new ArrayDeque<>();
    private Runnable onEviction =
            () -> {
                throw new AssertionError("the server has closed a client that reads");
            };
    private long bytesPerSecond;
    private boolean mayLoseWrites;
    private boolean isServerReading = true;
    private boolean isReadDue;
    private boolean isClosing;
    private boolean isClosed;

    // Offsets in the output: what the server has written, the socket has taken, and the client has
    // read.
    private long written;
    private long taken;
    private long read;

    // The parser's state: the current line, the reply's first line, and what the reply still lacks.
    private final StringBuilder line = new StringBuilder();
    private String firstLine = "";
    private long bulkBytesLeft;
    private long linesLeft;

    Peer(SimulatedLoop loop, Function<Transport, Receiver> connector, long bytesPerSecond) {
        this.loop = loop;
        this.bytesPerSecond = bytesPerSecond;
        server = connector.apply(this);
    }

    /** Sends inline commands in one packet, and passes their replies on once all have been read. */
    void send(List<String> commands, Consumer<List<String>> then) {
        pipelines.add(new Pipeline(commands.size(), new ArrayList<>(), then));
        input.add(Text.bytes(String.join("\r\n", commands) + "\r\n"));
        loop.after(0, this::deliver);
    }

    void setRate(long rate) {
        bytesPerSecond = rate;
        scheduleRead();
    }

    /** Replaces the failure that follows if the server closes this connection. */
    void onEviction(Runnable action) {
        onEviction = action;
    }

    void disconnect() {
        if (!isClosed) {
            isClosed = true;
            loop.after(0, server::closed);
        }
    }

    /** Closes this side of the connection after the input sent so far, and keeps reading. */
    void endInput() {
        onEviction = () -> {};
        loop.after(0, server::inputEnded);
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns the output that the socket has not taken. */
    long unsentBytes() {
        return written - taken;
    }

    /** Returns whether this client is connected, and has not read all its replies. */
    boolean awaitsReplies() {
        return !isClosed && !pipelines.isEmpty();
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        for (int i = 0; i < count; ) {
            if (bulkBytesLeft > 0) {
                int skipped = (int) Math.min(bulkBytesLeft, count - i);
                bulkBytesLeft -= skipped;
                i += skipped;
            } else if (line.append((char) bytes[from + i++]).charAt(line.length() - 1) == '\n') {
                parse(line.toString().strip());
                line.setLength(0);
            }
            if (bulkBytesLeft == 0 && linesLeft == 0 && !firstLine.isEmpty()) {
                replies.add(new Reply(firstLine, written + i));
                firstLine = "";
            }
        }
        written += count;
    }

    @Override
    public void flush() {
        long bytes = Math.min(written, read + SOCKET_BYTES) - taken;
        bytes -= bytes == unsentBytes() ? 0 : bytes % PIECE_BYTES;
        if (bytes > 0 && !isClosed) {
            taken += bytes;
            scheduleRead();
            server.sent(bytes);
        }
    }

    @Override
    public void setReading(boolean reading) {
        isServerReading = reading;
        loop.after(0, this::deliver);
    }

    @Override
    public void close() {
        // A socket still delivers the output that it has been given.
        isClosing = true;
        closeIfRead();
    }

    @Override
    public void abort() {
        if (!isClosed) {
            loop.after(0, onEviction); // not here, because the server would catch a failure
            disconnect();
        }
    }

    @Override
    public String remoteAddress() {
        return "peer:0";
    }

    @Override
    public String localAddress() {
        return "server:0";
    }

    @Override
    public boolean isInProcess() {
        return false;
    }

    private void parse(String header) {
        if (linesLeft == 0) {
            firstLine = header;
            linesLeft = 1;
        }
        linesLeft--;
        if (header.startsWith("$") && !header.equals("$-1")) {
            bulkBytesLeft = Long.parseLong(header.substring(1)) + 2;
        } else if (header.startsWith("*")) {
            linesLeft += Math.max(0, Long.parseLong(header.substring(1)));
        }
    }

    private void deliver() {
        while (isServerReading && !isClosed && !input.isEmpty()) {
            server.received(input.remove());
        }
    }

    private void scheduleRead() {
        if (!isReadDue && read < taken && bytesPerSecond != PAUSED) {
            isReadDue = true;
            loop.after(bytesPerSecond == PROMPT ? 0 : SLOW_READ_MILLIS, this::read);
        }
    }

    private void read() {
        isReadDue = false;
        if (isClosed) {
            return;
        }
        read += Math.min(taken - read, bytesPerSecond / (1000 / SLOW_READ_MILLIS));
        while (!replies.isEmpty() && replies.element().end() <= read) {
            receive(replies.remove().line());
        }
        flush();
        scheduleRead();
        closeIfRead();
    }

    private void closeIfRead() {
        if (isClosing && read == written) {
            abort();
        }
    }

    void allowRefusedWrites() {
        mayLoseWrites = true;
    }

    /** Adds a reply to its pipeline. A message to a subscriber has none, and is dropped. */
    private void receive(String reply) {
        if (!reply.startsWith("-ERR the client closed")
                && !(mayLoseWrites && reply.startsWith("-OOM"))) {
            assertThat(reply).doesNotStartWith("-");
        }
        Pipeline first = pipelines.peek();
        if (first != null && first.replies().add(reply) && first.replies().size() == first.size()) {
            pipelines.remove().then().accept(first.replies());
        }
    }
}
