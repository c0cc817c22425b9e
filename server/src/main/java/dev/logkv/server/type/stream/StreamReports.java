package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Permission.READ;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One execution of {@code XINFO}. */
final class StreamReports {
    private static final int KEY = 2;
    private static final long FULL_COUNT_DEFAULT = 10;

    private final Call call;
    private final ReplyBuffer reply;
    private final StreamValue stream;

    private StreamReports(Call call) {
        this.call = call;
        reply = call.reply();
        stream = StreamArguments.stream(call, KEY);
        if (!stream.item().exists()) {
            throw CommandException.noSuchKey();
        }
    }

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        group.read("xinfo|stream", -3, "key [FULL [COUNT count]]")
                .keys(KeyPositions.SECOND, READ)
                .ordinary()
                .runs(call -> new StreamReports(call).stream());
        group.read("xinfo|groups", 3, "key")
                .keys(KeyPositions.SECOND, READ)
                .ordinary()
                .runs(call -> new StreamReports(call).groups());
        group.read("xinfo|consumers", 4, "key group")
                .keys(KeyPositions.SECOND, READ)
                .ordinary()
                .runs(call -> new StreamReports(call).consumers());
    }

    private void stream() {
        boolean isFull = call.count() > 3;
        long countMax = isFull ? parseFull() : 1;
        reply.map(isFull ? 9 : 10);
        field("length", stream.length());
        field("radix-tree-keys", stream.nodeCount());
        field("radix-tree-nodes", stream.nodeCount() + 1);
        field("last-generated-id", stream.lastId());
        field("max-deleted-entry-id", stream.maxDeletedId());
        field("entries-added", stream.entriesAdded());
        field("recorded-first-entry-id", stream.firstId());
        if (isFull) {
            reply.bulk("entries");
            StreamCommands.writeEntries(reply, stream, StreamId.MIN, StreamId.MAX, false, countMax);
            reply.bulk("groups");
            reply.countedArray(
                    () -> StreamGroup.forEach(stream, group -> fullGroup(group, countMax)));
        } else {
            field("groups", stream.groupCount());
            edge("first-entry", false);
            edge("last-entry", true);
        }
    }

    /** Returns the most entries that each list of a full report has. */
    private long parseFull() {
        boolean counted = call.count() == 6 && call.keyword(4).equals("COUNT");
        if (!call.keyword(3).equals("FULL") || (call.count() != 4 && !counted)) {
            throw CommandException.subcommandSyntax(call.request());
        }
        long count = counted ? call.integer(5) : FULL_COUNT_DEFAULT;
        if (count == 0) {
            return Long.MAX_VALUE;
        }
        return count < 0 ? FULL_COUNT_DEFAULT : count;
    }

    private void edge(String name, boolean isLast) {
        reply.bulk(name);
        long found =
                stream.forEach(
                        StreamId.MIN,
                        StreamId.MAX,
                        isLast,
                        entry -> {
                            entry.writeTo(reply);
                            return false;
                        });
        if (found == 0) {
            reply.nil();
        }
    }

    private void fullGroup(StreamGroup group, long countMax) {
        PendingEntries pending = group.pending();
        StreamConsumers consumers = group.consumers();
        reply.map(7);
        name(group.name());
        position(group);
        field("pel-count", pending.count());
        pending(
                visitor -> pending.forEach(StreamId.MIN, StreamId.MAX, false, visitor),
                consumers,
                countMax);
        reply.bulk("consumers");
        reply.array(consumers.count());
        consumers.forEach(consumer -> {
            reply.map(call.caller().knowsRedis72() ? 5 : 4);
            name(consumers.name(consumer.number()));
            field("seen-time", consumer.seenMillis());
            if (call.caller().knowsRedis72()) {
                field("active-time", consumer.activeMillis());
            }
            field("pel-count", consumer.pendingCount());
            pending(
                    visitor ->
                            pending.forEachOf(
                                    consumer.number(), StreamId.MIN, StreamId.MAX, visitor),
                    null,
                    countMax);
        });
    }

    /**
     * Writes a list of pending entries.
     *
     * @param owners null to omit each entry's consumer
     */
    private void pending(
            Consumer<Predicate<Pending>> source, @Nullable StreamConsumers owners, long countMax) {
        long[] count = {0};
        Predicate<Pending> writer =
                entry -> {
                    reply.array(owners == null ? 3 : 4);
                    reply.bulk(entry.id().toString());
                    if (owners != null) {
                        reply.bulk(owners.name(entry.consumer()));
                    }
                    reply.integer(entry.deliveredMillis());
                    reply.integer(entry.deliveries());
                    return ++count[0] < countMax;
                };
        reply.bulk("pending");
        reply.countedArray(() -> {
            source.accept(writer);
            return count[0];
        });
    }

    private void groups() {
        reply.countedArray(() -> StreamGroup.forEach(stream, this::group));
    }

    private void group(StreamGroup group) {
        reply.map(6);
        name(group.name());
        field("consumers", group.consumers().count());
        field("pending", group.pending().count());
        position(group);
    }

    private void consumers() {
        StreamConsumers consumers = StreamArguments.group(stream, call.argument(3)).consumers();
        reply.array(consumers.count());
        consumers.forEach(consumer -> {
            reply.map(call.caller().knowsRedis72() ? 4 : 3);
            name(consumers.name(consumer.number()));
            field("pending", consumer.pendingCount());
            field("idle", Math.max(0, call.now() - consumer.seenMillis()));
            if (call.caller().knowsRedis72()) {
                long active = consumer.activeMillis();
                field(
                        "inactive",
                        active == StreamConsumers.NEVER ? -1 : Math.max(0, call.now() - active));
            }
        });
    }

    /** Writes the three fields that say how far a group has read. */
    private void position(StreamGroup group) {
        field("last-delivered-id", group.lastId());
        reply.bulk("entries-read");
        if (group.entriesRead() == StreamValue.UNKNOWN) {
            reply.nil();
        } else {
            reply.integer(group.entriesRead());
        }
        reply.bulk("lag");
        group.lag().ifPresentOrElse(reply::integer, reply::nil);
    }

    private void name(byte[] name) {
        reply.bulk("name");
        reply.bulk(name);
    }

    private void field(String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }

    private void field(String name, StreamId id) {
        reply.bulk(name);
        reply.bulk(id.toString());
    }
}
