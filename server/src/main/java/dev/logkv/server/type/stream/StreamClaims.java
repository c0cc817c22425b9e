package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One execution of {@code XCLAIM} or {@code XAUTOCLAIM}, which give pending entries to a consumer.
 */
final class StreamClaims {
    private static final int IDS = 5;
    private static final long COUNT_DEFAULT = 100;
    private static final long COUNT_MAX = Long.MAX_VALUE / StreamId.BYTES;

    /** {@code XAUTOCLAIM} examines at most this many entries for each that it may return. */
    private static final long ATTEMPTS_PER_ENTRY = 10;

    /** The heap bytes of an id in a list. */
    private static final int LISTED_ID_BYTES = 40;

    private final Call call;
    private final ReplyBuffer reply;
    private long idleMin;
    private long deliveredMillis;

    /** The delivery count from {@code RETRYCOUNT}, or negative if that option is absent. */
    private long deliveries = -1;

    private boolean justIds;
    private boolean forces;
    private long consumer = StreamConsumers.NONE;
    private long claimed;

    private StreamClaims(Call call) {
        this.call = call;
        reply = call.reply();
        deliveredMillis = call.now();
    }

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        String claimant = "key group consumer min-idle-time ";
        group.write(
                        "xclaim",
                        -6,
                        claimant
                                + "id [id ...] [IDLE ms] [TIME unix-time-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID lastid]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> new StreamClaims(call).claimListed());
        group.write("xautoclaim", -6, claimant + "start [COUNT count] [JUSTID]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> new StreamClaims(call).claimIdle());
    }

    private void claimListed() {
        StreamGroup group = StreamArguments.group(call, 1);
        idleMin = integer(4, "min-idle-time");
        List<StreamId> ids =
                call.arguments(IDS).stream()
                        .map(argument -> StreamArguments.idOrNull(argument, 0))
                        .takeWhile(Objects::nonNull)
                        .toList();
        StreamId last = parseOptions(IDS + ids.size());
        consumer = group.join(call.argument(3));
        long writes = call.keyspace().overlay().writes();
        boolean advances = last.isAfter(group.lastId());
        if (advances) {
            group.setPosition(last, group.entriesRead());
        }
        long start = reply.mark();
        for (StreamId id : ids) {
            Pending old = group.pending().get(id);
            if (old != null || forces) {
                claim(group, id, old);
            }
        }
        reply.insert(start, () -> reply.array(claimed));
        if (advances || call.keyspace().overlay().writes() != writes) {
            group.save();
        }
        group.recordAttempt(consumer, claimed > 0, claimed > 0);
    }

    /** Parses the options of {@code XCLAIM}, and returns its {@code LASTID}. */
    private StreamId parseOptions(int from) {
        StreamId last = StreamId.MIN;
        for (int i = from; i < call.count(); i++) {
            String option = call.keyword(i);
            if (i == call.count() - 1 && !option.equals("FORCE") && !option.equals("JUSTID")) {
                throw unrecognized(i);
            }
            switch (option) {
                case "FORCE" -> forces = true;
                case "JUSTID" -> justIds = true;
                case "IDLE" -> deliveredMillis = call.now() - integer(++i, "IDLE option");
                case "TIME" -> deliveredMillis = integer(++i, "TIME option");
                case "RETRYCOUNT" -> deliveries = integer(++i, "RETRYCOUNT option");
                case "LASTID" -> last = StreamArguments.id(call.argument(++i));
                default -> throw unrecognized(i);
            }
        }
        if (deliveredMillis < 0 || deliveredMillis > call.now()) {
            deliveredMillis = call.now();
        }
        return last;
    }

    private void claimIdle() {
        idleMin = integer(4, "min-idle-time");
        StreamId from = StreamArguments.start(call.argument(IDS));
        long count = COUNT_DEFAULT;
        for (int i = IDS + 1; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "COUNT" -> count = call.integer(++i, 1, COUNT_MAX, "ERR COUNT must be > 0");
                case "JUSTID" -> justIds = true;
                default -> throw CommandException.syntax();
            }
        }
        claimFrom(StreamArguments.group(call, 1), from, count);
    }

    /**
     * Claims idle entries, and replies with the next cursor, the claimed entries and the ids of
     * deleted entries. Stops early to stay within the size limits for writes and replies.
     */
    private void claimFrom(StreamGroup group, StreamId from, long countMax) {
        consumer = group.join(call.argument(3));
        var deleted = new ArrayList<StreamId>();
        long[] attempts = {countMax * ATTEMPTS_PER_ENTRY};
        StreamId[] cursor = {StreamId.MIN};
        long start = reply.mark();
        group.pending()
                .forEach(
                        from,
                        StreamId.MAX,
                        false,
                        old -> {
                            long done = claimed + deleted.size();
                            if (attempts[0]-- == 0
                                    || done == countMax
                                    || (done > 0 && call.isHalfFull())) {
                                cursor[0] = old.id();
                                return false;
                            }
                            if (!claim(group, old.id(), old)) {
                                call.reserve(LISTED_ID_BYTES);
                                deleted.add(old.id());
                            }
                            return true;
                        });
        reply.insert(
                start,
                () -> {
                    reply.array(3);
                    reply.bulk(cursor[0].toString());
                    reply.array(claimed);
                });
        reply.array(deleted.size());
        deleted.forEach(id -> reply.bulk(id.toString()));
        if (claimed + deleted.size() > 0) {
            group.save();
        }
        group.recordAttempt(consumer, claimed > 0, claimed > 0);
    }

    /**
     * Claims an entry and adds it to the reply, if it has been idle for long enough.
     *
     * @param old null if the entry is not pending
     * @return false if the stream no longer has the entry, which then stops being pending
     */
    private boolean claim(StreamGroup group, StreamId id, @Nullable Pending old) {
        if (!group.stream().contains(id)) {
            if (old != null) {
                group.pending().remove(old);
            }
            return false;
        }
        if (old != null && old.idleMillis(call.now()) < idleMin) {
            return true;
        }
        long before = old == null ? 1 : old.deliveries();
        long counted = justIds ? before : Pending.oneMore(before);
        group.pending()
                .put(
                        old,
                        new Pending(
                                id,
                                consumer,
                                deliveredMillis,
                                deliveries < 0 ? counted : deliveries));
        if (justIds) {
            reply.bulk(id.toString());
        } else {
            Objects.requireNonNull(group.stream().get(id)).writeTo(reply);
        }
        claimed++;
        return true;
    }

    private long integer(int index, String subject) {
        return Numbers.parseInteger(
                call.argument(index),
                "ERR Invalid "
                        + subject
                        + " argument for "
                        + call.command().name().toUpperCase(Locale.ROOT));
    }

    private CommandException unrecognized(int index) {
        return new CommandException(
                "ERR Unrecognized XCLAIM option '" + Text.excerpt(call.argument(index)) + "'");
    }
}
