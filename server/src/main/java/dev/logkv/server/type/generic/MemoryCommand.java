package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Permission.ANY;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.list.ListEnd;
import dev.logkv.server.type.list.ListValue;
import dev.logkv.server.type.member.MemberTable;
import dev.logkv.server.type.set.SetValue;
import dev.logkv.server.type.stream.StreamValue;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.LongSummaryStatistics;

/**
 * {@code MEMORY USAGE}: the bytes of a key's name and content, without the overhead of storing
 * them. For a collection, it extrapolates from samples.
 */
final class MemoryCommand {
    private static final int DEFAULT_SAMPLES = 16;

    /**
     * The fewest members of a hash, set or sorted set that are read. A table of up to this many may
     * be in insertion or score order. A larger one is in hash order, so its first members are a
     * random sample.
     */
    private static final int MEMBERS_MIN = 128;

    private MemoryCommand() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.SERVER);
        group.read("memory|usage", -3, "key [SAMPLES count]")
                .keys(KeyPositions.SECOND, ANY)
                .ordinary()
                .runs(MemoryCommand::usage);
    }

    private static void usage(Call call) {
        long samples = DEFAULT_SAMPLES;
        for (int i = 3; i < call.count(); i += 2) {
            samples = call.keyword(i).equals("SAMPLES") ? call.integer(i + 1) : -1;
            if (samples < 0) {
                throw CommandException.syntax();
            }
        }
        Item item = call.item(2);
        if (item.exists()) {
            long count = samples == 0 ? item.size() : Math.min(samples, item.size());
            call.reply().integer(item.name().length + Math.round(contentBytes(item, count)));
        } else {
            call.reply().nil();
        }
    }

    private static double contentBytes(Item item, long samples) {
        return switch (item.type()) {
            case NONE, STRING, JSON -> (double) item.size();
            case LIST -> bytes(new ListValue(item), samples);
            case HASH -> item.size() * meanBytes(new HashValue(item), samples, true);
            case SET -> item.size() * meanBytes(new SetValue(item), samples, false);
            case ZSET ->
                    item.size()
                            * (meanBytes(new SortedSetValue(item), samples, false) + Double.BYTES);
            case STREAM -> new StreamValue(item).estimateBytes(samples);
        };
    }

    /**
     * Divides a list into sections, each of which its middle element represents. The first sections
     * double in length from one element on, so that an untypical beginning gets its true weight.
     */
    private static double bytes(ListValue list, long samples) {
        var bytes = new LongSummaryStatistics();
        long widthMax = Math.ceilDiv(list.size(), samples);
        for (long from = 0; from < list.size(); ) {
            long width = Math.min(Math.clamp(from, 1, widthMax), list.size() - from);
            long first = from + width / 2;
            long end = widthMax == 1 ? list.size() : first + 1; // read all elements in one pass
            list.forEach(first, end, ListEnd.LEFT, (_, _, length) -> bytes.accept(width * length));
            from = Math.max(from + width, end);
        }
        return (double) bytes.getSum();
    }

    private static double meanBytes(MemberTable table, long samples, boolean withValues) {
        var lengths = new LongSummaryStatistics();
        table.forEachWhile(entry -> {
            byte[] member = entry.member();
            lengths.accept(member.length + (withValues ? entry.value().length : 0));
            return lengths.getCount() < Math.max(samples, MEMBERS_MIN);
        });
        return lengths.getAverage();
    }
}
