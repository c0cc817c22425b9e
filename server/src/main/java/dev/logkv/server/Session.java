package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.server.resp.ReplyBuffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
        Reply reply = decode(ByteBuffer.wrap(transport.exchange(request.toByteArray())));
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

    private static Reply decode(ByteBuffer input) {
        byte type = input.get();
        int from = input.position();
        while (input.get() != '\n') {
            // find the end of the line
        }
        byte[] bytes = new byte[input.position() - 2 - from];
        input.get(from, bytes);
        String line = new String(bytes, StandardCharsets.UTF_8);
        if (type == '+' || type == '-') {
            return type == '+' ? new Reply.Status(line) : new Reply.Failure(line);
        }
        long number = Long.parseLong(line);
        if (type == ':') {
            return new Reply.Int(number);
        }
        if (number < 0) {
            return new Reply.Nil();
        }
        if (type == '$') {
            byte[] content = new byte[(int) number];
            input.get(content).getShort();
            return new Reply.Bulk(content);
        }
        var elements = new ArrayList<Reply>();
        while (elements.size() < number) {
            elements.add(decode(input));
        }
        return new Reply.Array(List.copyOf(elements));
    }
}
