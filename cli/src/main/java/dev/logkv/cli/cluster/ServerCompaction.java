package dev.logkv.cli.cluster;

import dev.logkv.Range;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.ErrorReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs {@code KV.COMPACT} on one server or node, waits for it, and cancels it on Ctrl-C. */
public final class ServerCompaction {
    /** The reply of {@code KV.COMPACT STATUS}. */
    private record Status(Map<String, String> fields) {
        String text(String name) {
            return fields.getOrDefault(name, "");
        }

        long number(String name) {
            return Long.parseLong(text(name));
        }
    }

    private static final String COMMAND = "KV.COMPACT";

    private final BlockingClient client;
    private final Streams streams;
    private final boolean isQuiet;

    /** What the user is told after Ctrl-C. The shutdown hook reads it too. */
    private volatile String interruption =
            "the server has not confirmed a cancellation; check with KV.COMPACT STATUS";

    private ServerCompaction(BlockingClient client, Streams streams, boolean isQuiet) {
        this.client = client;
        this.streams = streams;
        this.isQuiet = isQuiet;
    }

    /**
     * Connects, compacts, and returns the exit code.
     *
     * @param scope the arguments of {@code KV.COMPACT START}
     */
    public static int run(
            String address,
            LoginArguments login,
            List<byte[]> scope,
            Streams streams,
            boolean isQuiet)
            throws IOException {
        Endpoint server = Endpoint.parse(address);
        try (BlockingClient client = ClusterConnection.connector(login, streams).apply(server)) {
            return new ServerCompaction(client, streams, isQuiet).compact(scope);
        } catch (ErrorReply e) {
            throw CommandFailure.unusable(e.getMessage() + ClusterConnection.loginAdvice(e));
        } catch (IllegalStateException e) {
            throw CommandFailure.unusable(e);
        }
    }

    /** Returns the arguments of {@code KV.COMPACT START} that select one database. */
    public static List<byte[]> database(int index) {
        return words("DB", Integer.toString(index));
    }

    /** Returns the arguments of {@code KV.COMPACT START} that select a key range of a bucket. */
    public static List<byte[]> bucket(String name, Range range) {
        List<byte[]> scope = words("BUCKET", name);
        addBound(scope, "FROM", range.from());
        addBound(scope, "TO", range.to());
        return scope;
    }

    private int compact(List<byte[]> scope) {
        try (var reporter = new InterruptReporter(streams, () -> interruption)) {
            return reporter.run(() -> report(await(start(scope))));
        }
    }

    private String start(List<byte[]> scope) {
        List<byte[]> command = words(COMMAND, "START");
        command.addAll(scope);
        return String.valueOf(client.call(command));
    }

    private Status await(String id) {
        try {
            Status status = awaitWhile(id, "running");
            while (status.text("state").equals("waiting")) {
                streams.say("waiting for a replica that is being restarted or copied");
                awaitWhile(id, "waiting");
                status = awaitWhile(id, "running");
            }
            return status;
        } catch (Interruption e) {
            interruption =
                    "1".equals(client.call(COMMAND, "CANCEL", id))
                            ? "the compaction was cancelled, and its completed steps are kept"
                            : "the compaction had already ended";
            throw e;
        }
    }

    /** Shows progress while the compaction is in the given state, then returns its new status. */
    private Status awaitWhile(String id, String state) {
        try (var progress =
                ProgressBar.on(streams, "compact", ProgressBar.UNKNOWN, Humanize::bytes)) {
            progress.printLines(!isQuiet);
            while (true) {
                Status status = status(id);
                if (!status.text("state").equals(state)) {
                    return status;
                }
                progress.update(status.number("done_bytes"), status.number("total_bytes"));
                Pace.REAL.pause();
                streams.checkInterrupted();
            }
        }
    }

    private Status status(String id) {
        List<@Nullable String> reply;
        try {
            reply = client.callForArray(COMMAND, "STATUS");
        } catch (UncheckedIOException e) {
            throw CommandFailure.unusable(
                    e.getMessage() + "; unless the server has stopped, the compaction continues");
        }
        var fields = new HashMap<String, String>();
        for (int i = 0; i + 1 < reply.size(); i += 2) {
            String value = reply.get(i + 1);
            fields.put(String.valueOf(reply.get(i)), value == null ? "" : value);
        }
        var status = new Status(fields);
        if (!status.text("id").equals(id)) {
            throw CommandFailure.unusable(
                    "the compaction has ended, but another client has started the next one, so its"
                            + " result is unknown");
        }
        return status;
    }

    private void report(Status status) {
        if (status.text("state").equals("cancelled")) {
            throw CommandFailure.unusable(
                    "the compaction was cancelled by another client, or the server is stopping");
        }
        if (!status.text("state").equals("done")) {
            String message = "the compaction has failed: " + status.text("error");
            throw status.text("error").startsWith("CORRUPT")
                    ? CommandFailure.corruption(message)
                    : CommandFailure.unusable(message);
        }
        if (!isQuiet) {
            long stores = status.number("stores_total");
            streams.out()
                    .line(
                            "compacted %s%s in %s"
                                    .formatted(
                                            Humanize.bytes(status.number("done_bytes")),
                                            stores == 1 ? "" : " of " + stores + " replicas",
                                            Humanize.time(
                                                    TimeUnit.MILLISECONDS.toNanos(
                                                            status.number("elapsed_millis")))));
        }
    }

    private static void addBound(List<byte[]> scope, String keyword, byte @Nullable [] key) {
        if (key != null) {
            scope.addAll(words(keyword));
            scope.add(key);
        }
    }

    private static List<byte[]> words(String... words) {
        var encoded = new ArrayList<byte[]>();
        for (String word : words) {
            encoded.add(word.getBytes(StandardCharsets.UTF_8));
        }
        return encoded;
    }
}
