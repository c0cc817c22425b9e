package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;

/**
 * {@code XGROUP}. As in Redis, a change to a group does not count as a change to its key for {@code
 * WATCH} and client-side caching.
 */
final class StreamGroupCommands {
    private static final int KEY = 2;
    private static final int GROUP = 3;

    /** The argument after the group: an id or a consumer. */
    private static final int OPERAND = 4;

    private StreamGroupCommands() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        String position = "key group <id | $> ";
        String entriesRead = "[ENTRIESREAD entries-read]";
        String consumer = "key group consumer";
        group.grow("xgroup|create", -5, position + "[MKSTREAM] " + entriesRead)
                .keys(KeyPositions.SECOND, WRITE)
                .ordinary()
                .runs(StreamGroupCommands::create);
        group.write("xgroup|setid", -5, position + entriesRead)
                .keys(KeyPositions.SECOND, WRITE)
                .ordinary()
                .runs(StreamGroupCommands::setId);
        group.write("xgroup|destroy", 4, "key group")
                .keys(KeyPositions.SECOND, WRITE)
                .ordinary()
                .runs(StreamGroupCommands::destroy);
        group.grow("xgroup|createconsumer", 5, consumer)
                .keys(KeyPositions.SECOND, WRITE)
                .ordinary()
                .runs(StreamGroupCommands::createConsumer);
        group.write("xgroup|delconsumer", 5, consumer)
                .keys(KeyPositions.SECOND, WRITE)
                .ordinary()
                .runs(StreamGroupCommands::deleteConsumer);
    }

    private static void create(Call call) {
        Options options = Options.parse(call, true);
        StreamValue stream =
                options.makesStream() ? StreamArguments.stream(call, KEY) : existing(call);
        if (call.count() > OPERAND + 4) {
            throw CommandException.subcommandSyntax(call.request());
        }
        byte[] id = call.argument(OPERAND);
        StreamId last = StreamArguments.is(id, '$') ? stream.lastId() : StreamArguments.id(id);
        if (StreamGroup.find(stream, call.argument(GROUP)) != null) {
            throw new CommandException("BUSYGROUP Consumer Group name already exists");
        }
        boolean existed = stream.item().exists();
        StreamGroup group = StreamGroup.create(stream, call.argument(GROUP));
        group.setPosition(last, options.entriesRead());
        group.save();
        if (existed) {
            stream.item().saveUnobserved();
        } else {
            stream.item().save();
        }
        notify(stream, "xgroup-create");
        call.reply().ok();
    }

    private static void setId(Call call) {
        Options options = Options.parse(call, false);
        StreamValue stream = existing(call);
        StreamGroup group = StreamArguments.group(stream, call.argument(GROUP));
        if (call.count() > OPERAND + 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        byte[] id = call.argument(OPERAND);
        group.setPosition(
                StreamArguments.is(id, '$') ? stream.lastId() : StreamArguments.idOrExtreme(id, 0),
                options.entriesRead());
        group.save();
        stream.item().signal();
        notify(stream, "xgroup-setid");
        call.reply().ok();
    }

    private static void destroy(Call call) {
        StreamValue stream = existing(call);
        StreamGroup group = StreamGroup.find(stream, call.argument(GROUP));
        if (group != null) {
            group.destroy();
            stream.item().saveUnobserved();
            stream.item().signal();
            notify(stream, "xgroup-destroy");
        }
        call.reply().integer(group != null);
    }

    private static void createConsumer(Call call) {
        StreamGroup group = StreamArguments.group(existing(call), call.argument(GROUP));
        boolean creates = group.consumers().find(call.argument(OPERAND)) == StreamConsumers.NONE;
        if (creates) {
            group.createConsumer(call.argument(OPERAND));
            group.save();
        }
        call.reply().integer(creates);
    }

    private static void deleteConsumer(Call call) {
        StreamGroup group = StreamArguments.group(existing(call), call.argument(GROUP));
        long consumer = group.consumers().find(call.argument(OPERAND));
        long pending = 0;
        if (consumer != StreamConsumers.NONE) {
            pending = group.deleteConsumer(call.argument(OPERAND), consumer);
            group.save();
            notify(group.stream(), "xgroup-delconsumer");
        }
        call.reply().integer(pending);
    }

    private static StreamValue existing(Call call) {
        StreamValue stream = StreamArguments.stream(call, KEY);
        if (!stream.item().exists()) {
            throw new CommandException(
                    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
        }
        return stream;
    }

    private static void notify(StreamValue stream, String event) {
        stream.item().notify(Type.STREAM.eventClass(), event);
    }

    private record Options(boolean makesStream, long entriesRead) {
        static Options parse(Call call, boolean creates) {
            boolean makesStream = false;
            long entriesRead = StreamValue.UNKNOWN;
            for (int i = OPERAND + 1; i < call.count(); i++) {
                if (creates && call.keyword(i).equals("MKSTREAM")) {
                    makesStream = true;
                } else if (call.keyword(i).equals("ENTRIESREAD") && i + 1 < call.count()) {
                    entriesRead = call.integer(++i);
                } else {
                    throw CommandException.subcommandSyntax(call.request());
                }
                if (entriesRead < StreamValue.UNKNOWN) {
                    throw new CommandException("ERR value for ENTRIESREAD must be positive or -1");
                }
            }
            return new Options(makesStream, entriesRead);
        }
    }
}
