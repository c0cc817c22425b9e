package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.Objects;

/** The commands that add, delete and list the entries of streams. */
public final class StreamCommands {

    private StreamCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table, StreamNodeLimits limits) {
        Rows group = table.group(Group.STREAM);
        group.grow(
                        "xadd",
                        -5,
                        "key [NOMKSTREAM] "
                                + ReferencePolicy.SYNTAX
                                + " ["
                                + TrimOptions.SYNTAX
                                + "] <* | id> field value [field value ...]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> add(call, limits));
        group.read("xlen", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(call.header(1).require(Type.STREAM).size()));
        group.read("xrange", -4, "key start end [COUNT count]")
                .key(READ)
                .ordinary()
                .runs(call -> range(call, false));
        group.read("xrevrange", -4, "key end start [COUNT count]")
                .key(READ)
                .ordinary()
                .runs(call -> range(call, true));
        group.write("xdel", -3, "key id [id ...]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(StreamCommands::delete);
        group.write("xtrim", -4, "key " + TrimOptions.SYNTAX + " " + ReferencePolicy.SYNTAX)
                .key(WRITE)
                .ordinary()
                .runs(call -> trim(call, limits));
        group.write(
                        "xsetid",
                        -3,
                        "key last-id [ENTRIESADDED entries-added] [MAXDELETEDID max-deleted-id]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(StreamCommands::setId);
        StreamDeletions.declare(table);
        StreamReads.declare(table);
        StreamGroupCommands.declare(table);
        StreamPendingCommands.declare(table);
        StreamClaims.declare(table);
        StreamReports.declare(table);
    }

    /**
     * Writes an array of the entries from {@code min} to {@code max}, inclusive. It has at most
     * {@code countMax} entries, which must be positive.
     */
    static void writeEntries(
            ReplyBuffer reply,
            StreamValue stream,
            StreamId min,
            StreamId max,
            boolean reversed,
            long countMax) {
        long[] left = {countMax};
        reply.countedArray(() ->
                stream.forEach(
                        min,
                        max,
                        reversed,
                        entry -> {
                            entry.writeTo(reply);
                            return --left[0] > 0;
                        }));
    }

    private static void add(Call call, StreamNodeLimits limits) {
        TrimOptions options = TrimOptions.parse(call, true, limits);
        int strings = call.count() - options.end() - 1;
        NewId wanted = options.id();
        if (strings < 2 || strings % 2 != 0) {
            throw CommandException.wrongArity(call.command().name());
        }
        if (wanted.hasSequence() && StreamId.MIN.equals(wanted.id())) {
            throw new CommandException("ERR The ID specified in XADD must be greater than 0-0");
        }
        StreamValue stream = StreamArguments.stream(call, 1);
        if (!options.creates() && !stream.item().exists()) {
            call.reply().nil();
            return;
        }
        StreamId id = wanted.after(stream.lastId(), call.now());
        stream.add(id, call.arguments(options.end() + 1), limits);
        StreamTrim trim = options.trim();
        boolean trimmed = trim != null && stream.trim(trim, options.policy()) > 0;
        stream.item().save("xadd");
        if (trimmed) {
            stream.item().notify(Type.STREAM.eventClass(), "xtrim");
        }
        call.reply().bulk(id.toString());
    }

    private static void range(Call call, boolean reversed) {
        StreamId min = StreamArguments.start(call.argument(reversed ? 3 : 2));
        StreamId max = StreamArguments.end(call.argument(reversed ? 2 : 3));
        long count = Long.MAX_VALUE;
        for (int i = 4; i < call.count(); i += 2) {
            if (!call.keyword(i).equals("COUNT")) {
                throw CommandException.syntax();
            }
            count = call.integer(i + 1);
        }
        StreamValue stream = StreamArguments.stream(call, 1);
        if (count <= 0 && stream.item().exists()) {
            call.reply().nilArray();
        } else {
            writeEntries(call.reply(), stream, min, max, reversed, count);
        }
    }

    private static void delete(Call call) {
        StreamValue stream = StreamArguments.stream(call, 1);
        long count = stream.item().exists() ? stream.delete(StreamArguments.ids(call, 2)) : 0;
        replyRemoved(call, stream, count);
    }

    private static void trim(Call call, StreamNodeLimits limits) {
        TrimOptions options = TrimOptions.parse(call, false, limits);
        StreamTrim trim = Objects.requireNonNull(options.trim());
        StreamValue stream = StreamArguments.stream(call, 1);
        replyRemoved(call, stream, stream.trim(trim, options.policy()));
    }

    private static void replyRemoved(Call call, StreamValue stream, long count) {
        if (count > 0) {
            stream.item().save(call.command().name());
        }
        call.reply().integer(count);
    }

    private static void setId(Call call) {
        StreamId last = StreamArguments.id(call.argument(2));
        long added = -1;
        StreamId maxDeleted = StreamId.MIN;
        for (int i = 3; i < call.count(); i += 2) {
            switch (call.keyword(i)) {
                case "ENTRIESADDED" -> {
                    added = call.integer(i + 1);
                    if (added < 0) {
                        throw new CommandException("ERR entries_added must be positive");
                    }
                }
                case "MAXDELETEDID" -> {
                    maxDeleted = StreamArguments.id(call.argument(i + 1));
                    if (maxDeleted.isAfter(last)) {
                        throw tooSmall("ID", "provided max_deleted_entry_id");
                    }
                }
                default -> throw CommandException.syntax();
            }
        }
        StreamValue stream = StreamArguments.stream(call, 1);
        if (!stream.item().exists()) {
            throw CommandException.noSuchKey();
        }
        if (stream.hasEntryAfter(last)) {
            throw tooSmall("ID", "target stream top item");
        }
        if (added >= 0 && added < stream.length()) {
            throw tooSmall("entries_added", "target stream length");
        }
        stream.setCounters(
                last,
                added < 0 ? stream.entriesAdded() : added,
                maxDeleted.equals(StreamId.MIN) ? stream.maxDeletedId() : maxDeleted);
        stream.item().saveUnobserved();
        stream.item().notify(Type.STREAM.eventClass(), "xsetid");
        call.reply().ok();
    }

    private static CommandException tooSmall(String subject, String bound) {
        return new CommandException(
                "ERR The " + subject + " specified in XSETID is smaller than the " + bound);
    }
}
