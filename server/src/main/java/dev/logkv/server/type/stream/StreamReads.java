package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Permission.READ;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.command.Wait;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One execution of {@code XREAD} or {@code XREADGROUP}. */
final class StreamReads {
    private static final String STREAMS = "STREAMS key [key ...] id [id ...]";
    private static final String OPTIONS = "[COUNT count] [BLOCK milliseconds] ";

    /** After a wait, a read without a {@code COUNT} returns at most this many entries. */
    private static final long RESUMED_COUNT_DEFAULT = 1000;

    /** What {@code >} stands for: the entries that are new to the group. */
    private static final StreamId NEW = StreamId.MAX;

    private final Call call;
    private final ReplyBuffer reply;
    private final ReadOptions options;
    private final long countMax;

    /** The consumer group's name, or null for {@code XREAD}. */
    private final byte @Nullable [] groupName;

    private StreamReads(Call call, boolean inGroup) {
        this.call = call;
        reply = call.reply();
        options = ReadOptions.parse(call, inGroup);
        groupName = inGroup ? call.argument(options.groupIndex()) : null;
        long countDefault = call.isResumed() ? RESUMED_COUNT_DEFAULT : Long.MAX_VALUE;
        countMax = options.count() > 0 ? options.count() : countDefault;
    }

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        KeyPositions keys = KeyPositions.NONE.andSearched(ReadOptions::keysOf);
        group.read("xread", -4, OPTIONS + STREAMS)
                .keys(keys, READ)
                .ordinary()
                .blocksIf(StreamReads::hasBlockOption)
                .runs(call -> new StreamReads(call, false).run());
        // XREADGROUP stores pending entries, but is not declared as adding data, so that consumers
        // can drain a stream on a full disk.
        group.write("xreadgroup", -7, "GROUP group consumer " + OPTIONS + "[NOACK] " + STREAMS)
                .keys(keys, READ)
                .ordinary()
                .blocksIf(StreamReads::hasBlockOption)
                .runs(call -> new StreamReads(call, true).run());
    }

    private static boolean hasBlockOption(byte[][] request) {
        return ReadOptions.indexOf(request, "BLOCK") > 0;
    }

    private void run() {
        List<byte[]> names = call.arguments(options.keysIndex(), options.idIndex(0));
        Key ready = call.readyKey();
        var positions = new ArrayList<StreamId>();
        long start = reply.mark();
        long served = 0;
        for (int i = 0; i < names.size() && (ready == null || served == 0); i++) {
            if (ready == null || Arrays.equals(names.get(i), ready.name())) {
                served += read(i, positions) ? 1 : 0;
            }
        }
        if (served > 0) {
            long streams = served;
            LongConsumer header = reply.isResp3() ? reply::map : reply::array;
            reply.insert(start, () -> header.accept(streams));
            return;
        }
        if (ready == null && options.timeoutMillis() != ReadOptions.NO_WAIT) {
            await(names, positions);
        }
        reply.nilArray();
    }

    /**
     * Reads one stream, and returns whether it added anything to the reply. Appends the read's
     * exclusive start id to {@code positions}.
     */
    private boolean read(int index, List<StreamId> positions) {
        Item item = call.item(options.keysIndex() + index);
        if (call.isResumed() && item.type() != Type.STREAM) {
            throw new CommandException("UNBLOCKED the stream key no longer exists");
        }
        if (item.exists() && item.type() != Type.STREAM) {
            throw CommandException.wrongType();
        }
        var stream = new StreamValue(item);
        StreamGroup group = groupName == null ? null : group(stream, groupName);
        StreamId after = position(stream, call.argument(options.idIndex(index)));
        positions.add(after);
        if (group != null) {
            return readInGroup(group, after);
        }
        boolean serves = stream.hasEntryAfter(after);
        if (serves) {
            writeName(item);
            StreamCommands.writeEntries(reply, stream, after.next(), StreamId.MAX, false, countMax);
        }
        return serves;
    }

    private boolean readInGroup(StreamGroup group, StreamId after) {
        long consumer = group.join(call.argument(options.groupIndex() + 1));
        boolean readsNew = after.equals(NEW);
        boolean serves = !readsNew || group.stream().hasEntryAfter(group.lastId());
        group.recordAttempt(consumer, serves, serves && readsNew && !options.noAck());
        if (serves) {
            writeName(group.stream().item());
            reply.countedArray(
                    () -> readsNew ? deliver(group, consumer) : redeliver(group, consumer, after));
            group.save();
        }
        return serves;
    }

    private void writeName(Item item) {
        if (!reply.isResp3()) {
            reply.array(2);
        }
        reply.bulk(item.name());
    }

    /**
     * Delivers new entries to a consumer, and returns their number. Stops early to stay within the
     * size limits for writes and replies, so that repeated reads without {@code COUNT} can drain
     * any backlog.
     */
    private long deliver(StreamGroup group, long consumer) {
        PendingEntries pending = group.pending();
        long[] left = {countMax};
        return group.stream()
                .forEach(
                        group.lastId().next(),
                        StreamId.MAX,
                        false,
                        entry -> {
                            entry.writeTo(reply);
                            group.advanceTo(entry.id());
                            if (!options.noAck()) {
                                pending.put(
                                        pending.get(entry.id()),
                                        new Pending(entry.id(), consumer, call.now(), 1));
                            }
                            return --left[0] > 0 && !call.isHalfFull();
                        });
    }

    private long redeliver(StreamGroup group, long consumer, StreamId after) {
        PendingEntries pending = group.pending();
        long[] count = {0};
        pending.forEachOf(
                consumer,
                after.next(),
                StreamId.MAX,
                old -> {
                    StreamEntry entry = group.stream().get(old.id());
                    if (entry == null) {
                        reply.array(2);
                        reply.bulk(old.id().toString());
                        reply.nilArray();
                    } else {
                        entry.writeTo(reply);
                        pending.put(
                                old,
                                new Pending(
                                        old.id(),
                                        consumer,
                                        call.now(),
                                        Pending.oneMore(old.deliveries())));
                    }
                    return ++count[0] < countMax;
                });
        return count[0];
    }

    /**
     * Blocks the client until there are new entries. Each {@code $} in the request is first
     * replaced by the stream's current last id. A {@code +} stays, so it selects the entry that is
     * last when the wait ends.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    private void await(List<byte[]> names, List<StreamId> positions) {
        byte[][] resolved = call.request();
        for (int i = 0; i < names.size(); i++) {
            if (StreamArguments.is(resolved[options.idIndex(i)], '$')) {
                resolved = resolved == call.request() ? resolved.clone() : resolved;
                resolved[options.idIndex(i)] = Text.bytes(positions.get(i).toString());
            }
        }
        Wait.Condition inGroup = groupName == null ? null : new NewToGroup(new Bytes(groupName));
        call.await(
                names,
                i -> inGroup == null ? new EntryAfter(positions.get(i)) : inGroup,
                resolved,
                options.timeoutMillis());
    }

    private StreamGroup group(StreamValue stream, byte[] name) {
        StreamGroup group = StreamGroup.find(stream, name);
        if (group == null) {
            throw new CommandException(
                    call.isResumed()
                            ? "NOGROUP the consumer group this client was blocked on no longer exists"
                            : StreamArguments.noGroup(stream.item().name(), name)
                                    + " in XREADGROUP with GROUP option");
        }
        return group;
    }

    /** Returns the id after which a read starts. */
    private StreamId position(StreamValue stream, byte[] argument) {
        if (StreamArguments.is(argument, '$')) {
            refuseInGroup("$");
            return stream.lastId();
        }
        if (StreamArguments.is(argument, '+')) {
            refuseInGroup("+");
            StreamId top = stream.topId();
            return top == null ? StreamId.MIN : top.previous();
        }
        if (StreamArguments.is(argument, '>')) {
            if (groupName == null) {
                throw new CommandException(
                        "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
            }
            return NEW;
        }
        return StreamArguments.id(argument);
    }

    private void refuseInGroup(String id) {
        if (groupName != null) {
            throw new CommandException(
                    "ERR The # ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The # ID would just return an empty result set."
                            .replace("#", id));
        }
    }

    private record EntryAfter(StreamId id) implements Wait.Condition {
        @Override
        public boolean isMetBy(Item item) {
            return item.type() == Type.STREAM && new StreamValue(item).hasEntryAfter(id);
        }
    }

    /**
     * The condition that wakes a blocked {@code XREADGROUP}: the group has a new entry, or no
     * longer exists.
     */
    private record NewToGroup(Bytes name) implements Wait.Condition {
        @Override
        public boolean isMetBy(Item item) {
            StreamGroup group =
                    item.type() == Type.STREAM
                            ? StreamGroup.find(new StreamValue(item), name.array())
                            : null;
            return group == null || group.stream().hasEntryAfter(group.lastId());
        }

        @Override
        public boolean isMetByAbsence() {
            return true;
        }
    }
}
