package dev.logkv.cli.migrate.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A command with its arguments, and the key or bucket that routes it in a cluster. */
public final class Request {

    /** The overhead per argument that a LogKV server counts towards a request's size. */
    public static final int ARGUMENT_OVERHEAD_BYTES = 32;

    private static final byte[] LINE_END = {'\r', '\n'};

    public final byte[] route;
    private final List<byte[]> words = new ArrayList<>();
    private long bytes;

    private Request(byte[] route) {
        this.route = route;
    }

    /** Returns a command whose first argument is its key. */
    public static Request of(String command, byte[] key, Object... arguments) {
        return new Request(key).add(command, key).add(arguments);
    }

    /** Returns a command that is routed to the node that owns {@code key}. The key is not sent. */
    public static Request near(byte[] key, Object... words) {
        return new Request(key).add(words);
    }

    /** Returns a command without a key. */
    public static Request keyless(Object... words) {
        return near(new byte[0], words);
    }

    /** Appends byte arrays as they are, and other objects as text. */
    public Request add(Object... arguments) {
        for (Object argument : arguments) {
            byte[] word =
                    argument instanceof byte[] raw
                            ? raw
                            : argument.toString().getBytes(StandardCharsets.UTF_8);
            words.add(word);
            bytes += word.length + ARGUMENT_OVERHEAD_BYTES;
        }
        return this;
    }

    /** Returns the memory that a server needs to receive this request. */
    public long bytes() {
        return bytes;
    }

    void writeTo(OutputStream output) throws IOException {
        output.write(("*" + words.size() + "\r\n").getBytes(StandardCharsets.US_ASCII));
        for (byte[] word : words) {
            output.write(("$" + word.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
            output.write(word);
            output.write(LINE_END);
        }
    }
}
