package dev.logkv.benchmarks.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop client for one run. Its requests are due at a fixed rate, whether or not the server
 * keeps up, and a latency counts from that time. A pause is thus charged to every request that it
 * delays, which avoids coordinated omission.
 *
 * <p>Half of the requests set a random key, and the others get one. Every reply is checked: a key
 * has a value of its own, and may be missing only until a write of it is acknowledged. A refused
 * request is repeated, at the node that a redirection names, and keeps its due time.
 *
 * <p>The caller's thread does all I/O, and allocates nothing for a request, so that its own garbage
 * collections do not show. A second thread only wakes it, because a selector's timeout is in whole
 * milliseconds. Not thread-safe.
 */
public final class PacedLoad {

    static final int VALUE_BYTES_MAX = 32_768;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** At higher rates, several requests leave together, to save the client's CPU time. */
    private static final int WAKEUPS_PER_SECOND_MAX = 5_000;

    /** The pause of a connection whose repeated request is refused again. */
    private static final long RETRY_NANOS = 5_000_000;

    /** An upper bound of a request's size without its value. */
    private static final int REQUEST_BYTES = 64;

    private static final int BUFFER_BYTES = 2 * VALUE_BYTES_MAX;

    /** A key's value starts at one of this many offsets of the same random text. */
    private static final int VALUES = 65_521;

    /** The errors after which an idempotent request may be repeated. */
    private static final Set<String> REFUSALS =
            Set.of("-MOVED", "-TRYAGAIN", "-CLUSTERDOWN", "-UNKNOWN");

    private static final byte[] OK = RespProtocol.ascii("+OK\r\n");
    private static final byte[] NIL = RespProtocol.ascii("$-1\r\n");

    private final Plan plan;
    private final Duration timeout;
    private final LongSupplier clock;
    private final int total;
    private final int[] keyOf;
    private final BitSet writes;
    private final BitSet mustFind;
    private final BitSet refused;
    private final BitSet acknowledgedKeys;
    private final int[] latencyMicros;
    private final int[] sendDelayMicros;
    private final byte[] text;
    private final byte[] key = RespProtocol.ascii(RedisBenchmark.key(0));
    private final byte[] value;
    private final byte[] valueHeader;
    private final List<Link> links = new ArrayList<>();
    private List<Integer> ports = List.of();
    private long beganNanos;
    private int due;
    private int answered;

    /** The requests of a run. The rate is per second. */
    record Plan(int rate, double seconds, int keys, int valueBytes, int connections) {}

    /**
     * The results of a run.
     *
     * @param latencies from each request's due time to its reply
     * @param sendDelays the part of that time until the client noticed that the request was due
     * @param refused the numbers of the requests at which a connection was refused
     */
    public record Result(Latencies latencies, Latencies sendDelays, BitSet refused) {}

    /** Allocates all that the run needs. The clock is in nanoseconds. */
    PacedLoad(Plan plan, Duration timeout, LongSupplier clock) {
        this.plan = plan;
        this.timeout = timeout;
        this.clock = clock;
        total = (int) Math.round(plan.rate() * plan.seconds());
        var random = new SplittableRandom(0);
        keyOf = random.ints(total, 0, plan.keys()).toArray();
        writes = BitSet.valueOf(random.longs(Math.ceilDiv(total, Long.SIZE)).toArray());
        mustFind = new BitSet(total);
        refused = new BitSet(total);
        acknowledgedKeys = new BitSet(plan.keys());
        latencyMicros = new int[total];
        sendDelayMicros = new int[total];
        text = RespProtocol.ascii(new Dataset(VALUES + plan.valueBytes()).value(0));
        value = new byte[plan.valueBytes()];
        valueHeader = RespProtocol.ascii("$" + plan.valueBytes() + "\r\n");
        while (links.size() < plan.connections()) {
            links.add(new Link(links.size()));
        }
    }

    /** Sends to the first of these loopback ports, and follows redirections only to them. */
    Result run(List<Integer> ports) throws IOException {
        this.ports = ports;
        try (Selector selector = Selector.open()) {
            for (Link link : links) {
                link.port = ports.getFirst();
                link.connect(selector);
            }
            beganNanos = clock.getAsLong();
            Thread.ofPlatform().daemon().start(() -> wakeUntilClosed(selector));
            while (answered < total) {
                step(selector);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            for (Link link : links) {
                link.disconnect();
            }
        }
        return new Result(
                new Latencies(plan.rate(), latencyMicros),
                new Latencies(plan.rate(), sendDelayMicros),
                refused);
    }

    private void step(Selector selector) throws IOException {
        long now = elapsedNanos();
        for (long end = Math.min(total, dueBy(now)); due < end; due++) {
            sendDelayMicros[due] = microsLate(due, now);
        }
        for (int i = 0; i < links.size(); i++) {
            links.get(i).send(selector, now);
        }
        selector.select(ready -> ((Link) ready.attachment()).receive());
    }

    private void wakeUntilClosed(Selector selector) {
        int stride = Math.ceilDiv(plan.rate(), WAKEUPS_PER_SECOND_MAX);
        while (selector.isOpen()) {
            long now = elapsedNanos();
            LockSupport.parkNanos(dueNanos(Math.ceilDiv(dueBy(now), stride) * stride) - now);
            selector.wakeup();
        }
    }

    private long elapsedNanos() {
        return clock.getAsLong() - beganNanos;
    }

    /** Returns how many requests are due by this time. */
    private long dueBy(long nanos) {
        return nanos / NANOS_PER_SECOND * plan.rate()
                + nanos % NANOS_PER_SECOND * plan.rate() / NANOS_PER_SECOND
                + 1;
    }

    private long dueNanos(long request) {
        return Math.ceilDiv(request * NANOS_PER_SECOND, plan.rate());
    }

    private int microsLate(int request, long nanos) {
        return Math.clamp((nanos - dueNanos(request)) / 1_000, 0, Integer.MAX_VALUE);
    }

    /** One connection. The requests are dealt to them in turn, so it needs no queue. */
    private final class Link {
        private final byte[] input = new byte[BUFFER_BYTES];
        private final ByteBuffer in = ByteBuffer.wrap(input);
        private final ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
        private final RespProtocol protocol = new RespProtocol(out);
        private @Nullable SocketChannel channel;
        private int port;
        private int firstUnanswered;
        private int firstUnsent;
        private long retryNanos;

        Link(int firstRequest) {
            firstUnanswered = firstRequest;
        }

        /** Opens a connection, on which all unanswered requests are then sent. */
        SocketChannel connect(Selector selector) throws IOException {
            SocketChannel opened = SocketChannel.open();
            channel = opened;
            opened.setOption(StandardSocketOptions.TCP_NODELAY, true);
            opened.connect(Server.address(port));
            opened.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
            in.clear();
            out.clear();
            firstUnsent = firstUnanswered;
            return opened;
        }

        void disconnect() throws IOException {
            if (channel != null) {
                channel.close();
                channel = null;
            }
        }

        /** Sends what is due, as far as the socket takes it. */
        void send(Selector selector, long now) throws IOException {
            if (firstUnanswered >= due || now < retryNanos) {
                return;
            }
            if (now - dueNanos(firstUnanswered) > timeout.toNanos()) {
                throw new IOException(
                        "the server is %s s behind, having answered %s of %s requests; lower --rate"
                                .formatted(timeout.toSeconds(), answered, due));
            }
            SocketChannel open = channel == null ? connect(selector) : channel;
            while (firstUnsent < due && out.remaining() >= REQUEST_BYTES + value.length) {
                encode(firstUnsent);
                firstUnsent += links.size();
            }
            if (out.position() > 0) {
                open.write(out.flip());
                out.compact();
            }
        }

        void receive() {
            try {
                if (channel == null || channel.read(in) < 0) {
                    throw new EOFException("the server closed the connection");
                }
                long now = elapsedNanos();
                in.flip();
                for (int end;
                        channel != null && (end = RespProtocol.replyEnd(in)) >= 0;
                        in.position(end)) {
                    replied(end, now);
                }
                in.compact();
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        private void encode(int request) {
            int index = keyOf[request];
            for (int at = key.length - 1, rest = index; key[at] != ':'; at--, rest /= 10) {
                key[at] = (byte) ('0' + rest % 10);
            }
            if (writes.get(request)) {
                System.arraycopy(text, index % VALUES, value, 0, value.length);
                protocol.write(request, key, value);
            } else {
                if (acknowledgedKeys.get(index)) {
                    mustFind.set(request);
                }
                protocol.read(request, key);
            }
        }

        private void replied(int end, long now) throws IOException {
            int request = firstUnanswered;
            if (request < firstUnsent && isRight(request, end)) {
                if (writes.get(request)) {
                    acknowledgedKeys.set(keyOf[request]);
                }
                latencyMicros[request] = microsLate(request, now);
                firstUnanswered += links.size();
                answered++;
            } else {
                retry(
                        new String(
                                        input,
                                        in.position(),
                                        end - in.position(),
                                        StandardCharsets.ISO_8859_1)
                                .strip(),
                        now);
            }
        }

        private boolean isRight(int request, int end) {
            if (writes.get(request)) {
                return startsWith(OK);
            }
            if (startsWith(NIL)) {
                return !mustFind.get(request);
            }
            int offset = keyOf[request] % VALUES;
            int start = in.position() + valueHeader.length;
            return startsWith(valueHeader)
                    && Arrays.equals(input, start, end - 2, text, offset, offset + value.length);
        }

        private boolean startsWith(byte[] bytes) {
            int start = in.position();
            return in.remaining() >= bytes.length
                    && Arrays.equals(input, start, start + bytes.length, bytes, 0, bytes.length);
        }

        /** Gives up the connection, or throws if the reply is no refusal. */
        private void retry(String reply, long now) throws IOException {
            String code = reply.split(" ", -1)[0];
            if (!REFUSALS.contains(code)) {
                throw new IOException("wrong reply to request " + firstUnanswered + ": " + reply);
            }
            if (code.equals("-MOVED")) {
                port =
                        ports.stream()
                                .filter(known -> reply.endsWith(":" + known))
                                .findFirst()
                                .orElseThrow(() ->
                                        new IOException("redirected to an unknown node: " + reply));
            }
            retryNanos = refused.get(firstUnanswered) ? now + RETRY_NANOS : now;
            refused.set(firstUnanswered);
            disconnect();
        }
    }
}
