package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.rdb.PayloadWriter;
import dev.logkv.server.rdb.Payloads;
import dev.logkv.server.rdb.RdbDocument;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.TimeForm;
import dev.logkv.server.type.json.JsonValue;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.stream.StreamPayloads;
import java.lang.foreign.MemorySegment;
import java.util.function.LongConsumer;

/** {@code DUMP} and {@code RESTORE}, in Redis's format. */
public final class DumpCommands {
    private static final int FREQUENCY_MAX = 255;

    /** Redis's error. Clients recognize it, so an explanation can only follow it. */
    private static final String BAD_FORMAT = "ERR Bad data format";

    private DumpCommands() {}

    public static void declare(CommandTable table, StreamNodeLimits limits) {
        Rows group = table.group(Group.GENERIC);
        group.read("dump", 2, "key").key(READ).ordinary().runs(DumpCommands::dump);
        group.grow(
                        "restore",
                        -4,
                        "key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]")
                .key(WRITE)
                .dangerous()
                .runs(call -> restore(call, limits, table.hasJson()));
    }

    private static void dump(Call call) {
        Item item = call.item(1);
        if (!item.exists()) {
            call.reply().nil();
            return;
        }
        call.reply()
                .bulkInParts(parts -> {
                    var out = new PayloadWriter(parts);
                    ValuePayloads.dump(item, out);
                    out.finish();
                });
    }

    private static void restore(Call call, StreamNodeLimits limits, boolean hasJson) {
        Options options = Options.parse(call);
        Item item = call.header(1);
        if (item.exists() && !options.replaces()) {
            throw new CommandException("BUSYKEY Target key name already exists.");
        }
        long deadline = deadline(call, options.isAbsolute());
        boolean existed = item.delete();
        fill(call, item, limits, hasJson);
        if (item.exists() && (deadline == Item.NO_DEADLINE || deadline > call.now())) {
            item.setDeadline(deadline);
            item.save();
            item.notify('g', "restore");
        } else {
            item.delete();
            if (existed) {
                item.notify('g', "del");
            }
        }
        call.reply().ok();
    }

    private static long deadline(Call call, boolean isAbsolute) {
        long ttl = call.integer(2);
        long base = isAbsolute ? 0 : call.now();
        if (ttl < 0) {
            throw new CommandException("ERR Invalid TTL value, must be >= 0");
        }
        if (ttl > Long.MAX_VALUE - base) {
            throw TimeForm.invalid(call);
        }
        return ttl == 0 ? Item.NO_DEADLINE : base + ttl;
    }

    private static void fill(Call call, Item item, StreamNodeLimits limits, boolean hasJson) {
        MemorySegment payload = MemorySegment.ofArray(call.argument(3));
        if (!Payloads.isIntact(payload)) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
        // Reserve memory only for an element that is larger than the payload, which requires
        // compression. Elements are decoded one at a time, so only the largest counts.
        long[] reserved = {payload.byteSize()};
        LongConsumer guard =
                bytes -> {
                    if (bytes > reserved[0]) {
                        call.reserve(bytes - reserved[0]);
                        reserved[0] = bytes;
                    }
                };
        try {
            switch (Payloads.value(payload, guard)) {
                case RdbElements elements -> ValuePayloads.restore(item, elements);
                case RdbStream stream -> StreamPayloads.restore(item, stream, limits);
                case RdbDocument document when hasJson -> JsonValue.set(item, document.text());
                case RdbDocument _ ->
                        throw new CommandException(
                                "%s: the type %s is not supported; %s"
                                        .formatted(
                                                BAD_FORMAT,
                                                RdbDocument.TYPE,
                                                CommandTable.JSON_ADVICE));
                case RdbValue.Foreign(String type) ->
                        throw RdbException.unsupported("the type " + type + " is not supported");
            }
        } catch (RdbException e) {
            String reason =
                    e.isUnsupported()
                            ? ": " + e.getMessage() + "; " + RdbException.NEWER_FEATURE
                            : "";
            throw new CommandException(BAD_FORMAT + reason);
        }
    }

    /**
     * The options of {@code RESTORE}. {@code IDLETIME} and {@code FREQ} are validated and then
     * ignored, because keys store neither.
     */
    private record Options(boolean replaces, boolean isAbsolute) {
        static Options parse(Call call) {
            boolean replaces = false;
            boolean isAbsolute = false;
            String usage = null;
            for (int i = 4; i < call.count(); i++) {
                String option = call.keyword(i);
                switch (option) {
                    case "REPLACE" -> replaces = true;
                    case "ABSTTL" -> isAbsolute = true;
                    case "IDLETIME", "FREQ" -> {
                        if (usage != null && !usage.equals(option)) {
                            throw CommandException.syntax();
                        }
                        usage = option;
                        checkUsage(option, call.integer(++i));
                    }
                    default -> throw CommandException.syntax();
                }
            }
            return new Options(replaces, isAbsolute);
        }

        private static void checkUsage(String option, long value) {
            boolean isFrequency = option.equals("FREQ");
            if (value < 0 || (isFrequency && value > FREQUENCY_MAX)) {
                throw new CommandException(
                        "ERR Invalid %s value, must be >= 0%s"
                                .formatted(option, isFrequency ? " and <= " + FREQUENCY_MAX : ""));
            }
        }
    }
}
