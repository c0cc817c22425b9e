package dev.logkv.server.node;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Sends a line for each executed command to the clients that have sent {@code MONITOR}. The lines
 * of all shards are collected in one buffer, in execution order, and sent between batches of
 * commands. A line means that a command has run, not that its writes were committed.
 */
public final class Monitors {
    /**
     * The length at which a line is truncated, to bound the memory of unsent lines. The line then
     * states how many bytes or arguments were omitted.
     */
    private static final int LINE_CHARS_MAX = 32 << 10;

    private static final byte[] REDACTED = Text.bytes("(redacted)");

    private final Clients clients;
    private final Executor loop;

    /**
     * The monitoring clients, each with its permission check. The check is repeated before every
     * send, because users can change.
     */
    private final Map<Client, Predicate<User>> monitors = new LinkedHashMap<>();

    private StringBuilder unsent = new StringBuilder();
    private boolean hasOverflowed;

    Monitors(Clients clients, Executor loop) {
        this.clients = clients;
        this.loop = loop;
    }

    /** Starts to send lines to a client, unless it has been reset since its request. */
    public void add(Client client, Predicate<User> isPermitted) {
        if (client.session().isMonitoring()) {
            monitors.put(client, isPermitted);
        }
    }

    public boolean isEmpty() {
        return monitors.isEmpty();
    }

    /** Returns whether a command is to be shown. As in Redis, admin commands are not. */
    public boolean shows(Call call) {
        return !monitors.isEmpty() && !call.command().has(Flag.ADMIN) && !call.isResumed();
    }

    /**
     * Formats a command's line, and returns an action that queues it for the monitors. The action
     * does not retain the request.
     */
    public Runnable prepare(Call call) {
        String line = lineOf(call);
        return () -> append(line);
    }

    void remove(Client client) {
        client.session().setMonitoring(false);
        monitors.remove(client);
        if (monitors.isEmpty()) {
            // Clear the buffer, in case the task that should have sent it has failed.
            unsent.setLength(0);
        }
    }

    private void append(String line) {
        if (unsent.isEmpty()) {
            loop.execute(this::send);
        }
        // Allow a quarter of the memory limit: spare capacity and the copies for sending make the
        // buffer use four times its length.
        hasOverflowed = unsent.length() > clients.limits().commandBytesMax() / 4;
        if (!hasOverflowed) {
            unsent.append(line);
        }
    }

    private void send() {
        StringBuilder lines = unsent;
        unsent = new StringBuilder();
        byte[] bytes = hasOverflowed ? Bytes.EMPTY : Text.bytes(lines.toString());
        Map.copyOf(monitors)
                .forEach((client, isPermitted) -> {
                    User user = client.session().user();
                    if (user == null || !isPermitted.test(user)) {
                        clients.kill(client);
                    } else if (hasOverflowed) {
                        clients.killForOutput(client);
                    } else {
                        clients.send(client, bytes);
                    }
                });
    }

    private static String lineOf(Call call) {
        var line =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "+%d.%03d000 [%d %s]",
                                call.now() / 1000,
                                call.now() % 1000,
                                call.caller().database(),
                                call.caller().isInScript()
                                        ? "lua"
                                        : Client.of(call).transport().remoteAddress()));
        int index = 0;
        for (; index < call.count() && line.length() < LINE_CHARS_MAX; index++) {
            quote(
                    index > 0 && call.command().has(Flag.SECRET) ? REDACTED : call.argument(index),
                    line);
        }
        if (index < call.count()) {
            line.append(" \"... (").append(call.count() - index).append(" more arguments)\"");
        }
        return line.append("\r\n").toString();
    }

    private static void quote(byte[] argument, StringBuilder line) {
        line.append(" \"");
        int index = 0;
        for (; index < argument.length && line.length() < LINE_CHARS_MAX; index++) {
            byte next = argument[index];
            int escape = "\\\"\n\r\t\007\b".indexOf(next);
            if (escape >= 0) {
                line.append('\\').append("\\\"nrtab".charAt(escape));
            } else if (next < ' ' || next > '~') {
                line.append("\\x").append(HexFormat.of().toHexDigits(next));
            } else {
                line.append((char) next);
            }
        }
        if (index < argument.length) {
            line.append("... (").append(argument.length - index).append(" more bytes)");
        }
        line.append('"');
    }
}
