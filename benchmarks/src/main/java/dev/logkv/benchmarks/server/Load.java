package dev.logkv.benchmarks.server;

import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A closed-loop client on one thread: each reply is checked and followed by a new request on its
 * connection. It goes through the keys in a scattered order. Not thread-safe.
 */
public final class Load {

    /** The limit for the keys and values that are in flight on one connection. */
    static final int WINDOW_BYTES = 40_000;

    /** An upper bound of a request's size without its value. */
    private static final int REQUEST_BYTES = 32;

    private static final int BUFFER_BYTES = 1 << 18;

    /** A prime larger than any key count, so that its multiples reach every key. */
    private static final long STRIDE = 2_654_435_761L;

    private final byte[][] values;
    private final int connectionsMax;
    private final Duration timeout;

    /** A node's port, and the prefix of the keys that it gets. */
    public record Target(int port, String prefix, boolean isFollower) {
        public Target(int port, String prefix) {
            this(port, prefix, false);
        }
    }

    /** The results of a run. The CPU time is the client's. */
    public record Result(long requests, double rate, double cpuMicros) {}

    public Load(int keys, int valueBytes, int connectionsMax, Duration timeout) {
        var dataset = new Dataset(valueBytes);
        values = new byte[keys][];
        Arrays.setAll(values, key -> dataset.value(key).getBytes(StandardCharsets.ISO_8859_1));
        this.connectionsMax = connectionsMax;
        this.timeout = timeout;
    }

    /** Returns how many requests may be in flight. */
    public static int inFlightMax(int valueBytes, int connections) {
        return WINDOW_BYTES / (REQUEST_BYTES + valueBytes) * connections;
    }

    /** Writes every key once. */
    public void fill(ServerKind kind, Target target, int inFlight) throws IOException {
        new Run(Workload.SET, values.length, Double.POSITIVE_INFINITY)
                .execute(kind, List.of(target), inFlight);
    }

    /** Runs SET or GET for a time. The connections are dealt to the targets. */
    public Result run(
            ServerKind kind, List<Target> targets, Workload workload, int inFlight, double seconds)
            throws IOException {
        return new Run(workload, Long.MAX_VALUE, seconds).execute(kind, targets, inFlight);
    }

    private final class Run {
        private final Workload workload;
        private final long requestsMax;
        private final double seconds;
        private long beganNanos;
        private long nowNanos;
        private long sent;
        private long answered;

        Run(Workload workload, long requestsMax, double seconds) {
            this.workload = workload;
            this.requestsMax = requestsMax;
            this.seconds = seconds;
        }

        Result execute(ServerKind kind, List<Target> targets, int inFlight) throws IOException {
            var clients = new ArrayList<Client>();
            try (Selector selector = Selector.open()) {
                while (clients.size() < Math.min(inFlight, connectionsMax)) {
                    clients.add(new Client(kind, targets.get(clients.size() % targets.size())));
                    clients.getLast().connect(selector);
                }
                ThreadMXBean threads = ManagementFactory.getThreadMXBean();
                long cpuNanos = threads.getCurrentThreadCpuTime();
                beganNanos = System.nanoTime();
                nowNanos = beganNanos;
                for (int i = 0; i < inFlight; i++) {
                    clients.get(i % clients.size()).request();
                }
                for (Client client : clients) {
                    client.flush();
                }
                while (answered < sent) {
                    if (selector.select(timeout.toMillis()) == 0) {
                        throw new IOException("no reply in " + timeout.toSeconds() + " s");
                    }
                    for (SelectionKey key : selector.selectedKeys()) {
                        ((Client) key.attachment()).receive();
                    }
                    selector.selectedKeys().clear();
                }
                return new Result(
                        sent,
                        sent / Part.secondsSince(beganNanos),
                        (threads.getCurrentThreadCpuTime() - cpuNanos) / 1e3 / sent);
            } finally {
                for (Client client : clients) {
                    client.channel.close();
                }
            }
        }

        private final class Client {
            private final SocketChannel channel;
            private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
            private final ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
            private final Map<Integer, Integer> pendingKeys = new HashMap<>();
            private final Protocol protocol;
            private final Target target;
            private int requests;

            Client(ServerKind kind, Target target) throws IOException {
                this.target = target;
                protocol = kind == ServerKind.ETCD ? new EtcdProtocol(out) : new RespProtocol(out);
                channel = SocketChannel.open();
            }

            void connect(Selector selector) throws IOException {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.connect(Server.address(target.port()));
                if (target.isFollower() && protocol instanceof RespProtocol) {
                    channel.write(StandardCharsets.US_ASCII.encode("READONLY\r\n"));
                    byte[] reply = channel.socket().getInputStream().readNBytes(5);
                    if (!new String(reply, StandardCharsets.US_ASCII).equals("+OK\r\n")) {
                        throw new IOException("the server refused READONLY");
                    }
                }
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
            }

            void request() {
                if (sent == requestsMax || (sent > 0 && nowNanos - beganNanos > seconds * 1e9)) {
                    return;
                }
                int index = (int) (sent++ % values.length * STRIDE % values.length);
                byte[] key =
                        (target.prefix() + RedisBenchmark.key(index))
                                .getBytes(StandardCharsets.US_ASCII);
                pendingKeys.put(requests, index);
                if (workload == Workload.SET) {
                    protocol.write(requests++, key, values[index]);
                } else {
                    protocol.read(requests++, key);
                }
            }

            void receive() throws IOException {
                if (channel.read(in) < 0) {
                    throw new EOFException("the server closed the connection");
                }
                nowNanos = System.nanoTime();
                protocol.receive(in.flip(), this::replied);
                in.compact();
                flush();
            }

            /** The socket's buffer is larger than the window, so this does not spin. */
            void flush() throws IOException {
                for (out.flip(); out.hasRemaining(); ) {
                    channel.write(out);
                }
                out.clear();
            }

            private void replied(int number, ByteBuffer reply) throws IOException {
                int key = Objects.requireNonNull(pendingKeys.remove(number));
                byte[] value = values[key];
                if (workload == Workload.GET
                        && !reply.position(Math.max(0, reply.limit() - value.length))
                                .equals(ByteBuffer.wrap(value))) {
                    throw new IOException("wrong value for key " + key);
                }
                answered++;
                request();
            }
        }
    }
}
