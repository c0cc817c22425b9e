package dev.logkv.cli.serve;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Sends the requests of a {@link WarmUp}: the common commands of each type, alone and in pipelines,
 * on a few connections at once. The client is kept tiny, so that the JIT compiler spends its time
 * on the server's code.
 */
final class WarmUpClient {
    private static final int CONNECTIONS = 4;
    private static final int MESSAGES = 4096;
    private static final int KEYS = 8192;

    /** One message in this many is a pipeline. */
    private static final int PIPELINE_SHARE = 16;

    private static final int PIPELINE_REQUESTS = 32;

    /** The reply to the {@code PING} that ends a pipeline. */
    private static final byte[] END = "+PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    /**
     * Templates of the most frequent requests. A {@code #} stands for a random number, and a {@code
     * V} for a value.
     */
    private static final List<String> FREQUENT = List.of("GET k#", "SET k# V");

    private static final List<String> OTHERS =
            List.of(
                    "MGET {k}# {k}# {k}#",
                    "MSET {k}# V {k}# V",
                    "SET t# V EX 900",
                    "SET t# V NX PX 50",
                    "EXPIRE k# 900",
                    "TTL k#",
                    "EXISTS k#",
                    "DEL k#",
                    "INCR n#",
                    "HSET h f# V",
                    "HGET h f#",
                    "HSET h# a V b #",
                    "HGETALL h#",
                    "RPUSH l V V",
                    "LPOP l",
                    "SADD s m# m#",
                    "SISMEMBER s m#",
                    "SPOP s",
                    "ZADD z # m# # m#",
                    "ZINCRBY z # m#",
                    "ZREVRANK z m#",
                    "ZRANGE z 0 3",
                    "ZPOPMIN z",
                    "XADD x MAXLEN ~ 100 * f V");

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Message(byte[] bytes, int requests) {}

    private final InetSocketAddress address;
    private final String password;
    private final SplittableRandom random = new SplittableRandom(1);
    private final byte[] input = new byte[1 << 16];

    WarmUpClient(InetSocketAddress address, String password) {
        this.address = address;
        this.password = password;
    }

    /**
     * Sends about {@code count} messages, each a single request or a pipeline, and reads their
     * replies. Returns the number of requests.
     *
     * @param endNanos the deadline, as a {@link System#nanoTime} value
     */
    long run(int count, long endNanos, BooleanSupplier isStopping) throws IOException {
        var sockets = new ArrayList<Socket>();
        long requests = 0;
        try {
            while (sockets.size() < CONNECTIONS) {
                var socket = new Socket(Proxy.NO_PROXY);
                sockets.add(socket);
                connect(socket, endNanos);
            }
            var messages = new Message[MESSAGES];
            for (int sent = 0;
                    sent < count
                            && System.nanoTime() - endNanos < 0
                            && !isStopping.getAsBoolean(); ) {
                int width = 1 + random.nextInt(CONNECTIONS);
                for (int i = 0; i < width; i++) {
                    int index = (sent + i) % MESSAGES;
                    if (messages[index] == null) {
                        messages[index] = nextMessage();
                    }
                    sockets.get(i).getOutputStream().write(messages[index].bytes());
                }
                for (int i = 0; i < width; i++) {
                    Message message = messages[sent++ % MESSAGES];
                    receive(sockets.get(i), message);
                    requests += message.requests();
                }
            }
        } catch (SocketTimeoutException _) {
            // The time is up.
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        return requests;
    }

    private void connect(Socket socket, long endNanos) throws IOException {
        int millis = Math.clamp((endNanos - System.nanoTime()) / 1_000_000, 1, Integer.MAX_VALUE);
        socket.connect(address, millis);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(millis);
        Message greeting =
                encode(
                        List.of(
                                "HELLO 2 AUTH default " + password,
                                "CLIENT SETINFO LIB-NAME warm-up",
                                "MULTI",
                                "INCR n",
                                "EXEC",
                                "PING"));
        socket.getOutputStream().write(greeting.bytes());
        receive(socket, greeting);
    }

    /**
     * Reads the replies to a message: for a pipeline, up to the final {@code PONG}. For a single
     * request, one read is enough, because the reply is small.
     */
    private void receive(Socket socket, Message message) throws IOException {
        int length = 0;
        do {
            int count = socket.getInputStream().read(input, length, input.length - length);
            if (count <= 0) {
                throw new EOFException("the scratch server has not completed a reply");
            }
            length += count;
            if (input[0] == '-') {
                throw new IOException(
                        new String(input, 1, length - 1, StandardCharsets.UTF_8)
                                .lines()
                                .findFirst()
                                .orElse(""));
            }
        } while (message.requests() > 1
                && !Arrays.equals(
                        input, Math.max(0, length - END.length), length, END, 0, END.length));
    }

    private Message nextMessage() {
        if (random.nextInt(PIPELINE_SHARE) > 0) {
            return encode(List.of(nextRequest()));
        }
        var requests = new ArrayList<String>();
        while (requests.size() < PIPELINE_REQUESTS) {
            requests.add(nextRequest());
        }
        requests.add("PING");
        return encode(requests);
    }

    private String nextRequest() {
        List<String> kind = random.nextBoolean() ? FREQUENT : OTHERS;
        var request = new StringBuilder();
        String template = kind.get(random.nextInt(kind.size()));
        for (int i = 0; i < template.length(); i++) {
            char next = template.charAt(i);
            if (next == '#') {
                request.append(random.nextInt(KEYS));
            } else if (next == 'V' && template.charAt(i - 1) == ' ') {
                request.repeat('v', 1 + random.nextInt(300));
            } else {
                request.append(next);
            }
        }
        return request.toString();
    }

    private static Message encode(List<String> requests) {
        var text = new StringBuilder();
        for (String request : requests) {
            String[] words = request.split(" ", -1);
            text.append('*').append(words.length).append("\r\n");
            for (String word : words) {
                text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
            }
        }
        return new Message(text.toString().getBytes(StandardCharsets.US_ASCII), requests.size());
    }
}
