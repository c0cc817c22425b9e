package dev.logkv.server.node;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;

/**
 * The most recent commands that took long, bounded in number and in bytes. Shard threads may call
 * {@link #isSlow} and {@link #prepare}.
 */
public final class SlowLog {

    /** A slow command, with abbreviated arguments. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(
            long id,
            long epochSeconds,
            long micros,
            byte[][] arguments,
            String address,
            byte[] clientName) {

        private long heapBytes() {
            return RequestParser.heapBytes(arguments) + clientName.length + ENTRY_BYTES;
        }
    }

    /** The estimated heap size of an entry without its arguments and name. */
    private static final int ENTRY_BYTES = 160;

    private static final int ARGUMENTS_MAX = 32;
    private static final byte[] REDACTED = Text.bytes("(redacted)");

    private final long bytesMax;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private volatile long thresholdMicros = 10_000;
    private long lengthMax = 128;
    private long bytes;
    private long nextId;

    SlowLog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the entries, newest first. */
    public Collection<Entry> entries() {
        return Collections.unmodifiableCollection(entries);
    }

    public void clear() {
        entries.clear();
        bytes = 0;
    }

    /** Returns the minimum duration of a logged command. A negative value disables the log. */
    public long thresholdMicros() {
        return thresholdMicros;
    }

    public void setThresholdMicros(long micros) {
        thresholdMicros = micros;
    }

    public long lengthMax() {
        return lengthMax;
    }

    /** Sets the number of entries to keep, which applies from the next entry on. */
    public void setLengthMax(long length) {
        lengthMax = length;
    }

    /**
     * Returns whether a command is to be recorded. {@code EXEC} never is, because its commands are
     * recorded individually.
     */
    public boolean isSlow(Call call, long nanos) {
        return nanos / 1000 >= thresholdMicros
                && thresholdMicros >= 0
                && !call.command().has(Flag.RUNS_TRANSACTION);
    }

    /**
     * Returns the action that records a command. The action retains only the abbreviated arguments,
     * not the request.
     */
    public Runnable prepare(Call call, long nanos) {
        Client client = Client.of(call);
        long epochSeconds = call.now() / 1000;
        byte[][] arguments = abbreviate(call);
        String address = client.transport().remoteAddress();
        byte[] name = ClientSession.of(call).name();
        return () -> add(new Entry(nextId++, epochSeconds, nanos / 1000, arguments, address, name));
    }

    private void add(Entry entry) {
        entries.addFirst(entry);
        bytes += entry.heapBytes();
        while (entries.size() > lengthMax || bytes > bytesMax) {
            bytes -= entries.removeLast().heapBytes();
        }
    }

    private static byte[][] abbreviate(Call call) {
        int nameWords = call.command().isSubcommand() ? 2 : 1;
        var arguments = new byte[Math.min(call.count(), ARGUMENTS_MAX)][];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] =
                    i >= nameWords && call.command().has(Flag.SECRET)
                            ? REDACTED
                            : abbreviate(call.argument(i));
        }
        if (call.count() > ARGUMENTS_MAX) {
            arguments[ARGUMENTS_MAX - 1] =
                    Text.bytes("... (" + (call.count() - ARGUMENTS_MAX + 1) + " more arguments)");
        }
        return arguments;
    }

    private static byte[] abbreviate(byte[] argument) {
        String start = Text.excerpt(argument);
        int omitted = argument.length - start.length();
        return Text.bytes(omitted == 0 ? start : start + "... (" + omitted + " more bytes)");
    }
}
