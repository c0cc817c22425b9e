package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.ReplyReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A connection from the host program to its server, without a socket. It keeps the selected
 * database, watched keys and an open transaction between commands. It needs no password, speaks
 * RESP2 and cannot subscribe.
 *
 * <p>A session runs one command at a time; use one per thread. Any thread may close it, which also
 * ends a blocking command. Interrupts are preserved but abort nothing.
 */
public final class Session implements AutoCloseable {
    private final InProcessTransport transport;

    Session(InProcessTransport transport) {
        this.transport = transport;
    }

    /** Runs a command like {@link #execute(byte[]...)}, with arguments in UTF-8. */
    public Reply execute(String... command) {
        return execute(encode(command));
    }

    /**
     * Runs a command and waits for its reply. A write is then as durable as one from the network.
     *
     * @param command the name and the arguments, which are copied
     * @throws ReplyException if the reply is an error
     * @throws IllegalStateException if the session or the server is closed before the reply
     */
    public Reply execute(byte[]... command) {
        if (command.length == 0) {
            throw new IllegalArgumentException("the command is empty; it must have a name");
        }
        var request = new ReplyBuffer(LogKV.BATCH_BYTES_MAX);
        request.bulks(List.of(command));
        Reply reply =
                decode(new ReplyReader(ByteBuffer.wrap(transport.exchange(request.toByteArray()))));
        if (reply instanceof Reply.Failure(String message)) {
            throw new ReplyException(message);
        }
        return reply;
    }

    @Override
    public void close() {
        transport.disconnect();
    }

    static byte[][] encode(String[] command) {
        return Arrays.stream(command)
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    private static Reply decode(ReplyReader input) {
        ReplyReader.Type type = input.next();
        return switch (type) {
            case STATUS -> new Reply.Status(input.text(StandardCharsets.UTF_8));
            case ERROR -> new Reply.Failure(input.text(StandardCharsets.UTF_8));
            case INTEGER -> new Reply.Int(input.number());
            case BULK -> new Reply.Bulk(input.bytes());
            case NIL -> new Reply.Nil();
            case ARRAY -> {
                var elements = new Reply[(int) input.number()];
                for (int i = 0; i < elements.length; i++) {
                    elements[i] = decode(input);
                }
                yield new Reply.Array(List.of(elements));
            }
            case NULL, BOOLEAN, DOUBLE, BIG_NUMBER, VERBATIM, MAP, SET ->
                    throw new IllegalStateException("a reply in RESP2 has the type " + type);
        };
    }
}
