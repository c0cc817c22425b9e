package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.function.Predicate;

/** The commands that acknowledge and list the pending entries of a consumer group. */
final class StreamPendingCommands {

    private StreamPendingCommands() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        group.write("xack", -4, "key group id [id ...]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(StreamPendingCommands::acknowledge);
        group.read("xpending", -3, "key group [[IDLE min-idle-time] start end count [consumer]]")
                .key(READ)
                .ordinary()
                .runs(call -> {
                    if (call.count() == 3) {
                        summarize(call);
                    } else {
                        list(call);
                    }
                });
    }

    private static void acknowledge(Call call) {
        StreamGroup group = StreamGroup.find(StreamArguments.stream(call, 1), call.argument(2));
        call.reply()
                .integer(
                        group == null
                                ? 0
                                : group.acknowledge(StreamArguments.ids(call, 3)).cardinality());
    }

    private static void summarize(Call call) {
        StreamGroup group = StreamArguments.group(call, 1);
        ReplyBuffer reply = call.reply();
        reply.array(4);
        reply.integer(group.pending().count());
        writeEdge(reply, group.pending(), false);
        writeEdge(reply, group.pending(), true);
        if (group.pending().count() == 0) {
            reply.nilArray();
        } else {
            reply.countedArray(() -> writeOwners(reply, group.consumers()));
        }
    }

    /** Writes the lowest or highest pending id, or null. */
    private static void writeEdge(ReplyBuffer reply, PendingEntries pending, boolean highest) {
        boolean[] isEmpty = {true};
        pending.forEach(
                StreamId.MIN,
                StreamId.MAX,
                highest,
                entry -> {
                    reply.bulk(entry.id().toString());
                    isEmpty[0] = false;
                    return false;
                });
        if (isEmpty[0]) {
            reply.nil();
        }
    }

    private static long writeOwners(ReplyBuffer reply, StreamConsumers consumers) {
        long[] count = {0};
        consumers.forEach(consumer -> {
            if (consumer.pendingCount() > 0) {
                reply.array(2);
                reply.bulk(consumers.name(consumer.number()));
                reply.bulk(Numbers.digits(consumer.pendingCount()));
                count[0]++;
            }
        });
        return count[0];
    }

    private static void list(Call call) {
        if (call.count() < 6 || call.count() > 9) {
            throw CommandException.syntax();
        }
        boolean filters = call.keyword(3).equals("IDLE");
        long idleMin = filters ? call.integer(4) : 0;
        int first = filters ? 5 : 3;
        long countMax = call.integer(first + 2);
        StreamId min = StreamArguments.start(call.argument(first));
        StreamId max = StreamArguments.end(call.argument(first + 1));
        StreamGroup group = StreamArguments.group(call, 1);
        ReplyBuffer reply = call.reply();
        long[] count = {0};
        Predicate<Pending> writer =
                entry -> {
                    long idle = entry.idleMillis(call.now());
                    if (idle >= idleMin) {
                        reply.array(4);
                        reply.bulk(entry.id().toString());
                        reply.bulk(group.consumers().name(entry.consumer()));
                        reply.integer(idle);
                        reply.integer(entry.deliveries());
                        count[0]++;
                    }
                    return count[0] < countMax;
                };
        reply.countedArray(() -> {
            if (countMax > 0 && call.count() == first + 3) {
                group.pending().forEach(min, max, false, writer);
            } else if (countMax > 0) {
                long consumer = group.consumers().find(call.argument(first + 3));
                if (consumer != StreamConsumers.NONE) {
                    group.pending().forEachOf(consumer, min, max, writer);
                }
            }
            return count[0];
        });
    }
}
