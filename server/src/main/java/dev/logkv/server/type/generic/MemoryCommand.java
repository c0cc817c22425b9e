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
 * them. For a collection, it extrapolates from the first elements.
 */
final class MemoryCommand {
    private static final int DEFAULT_SAMPLES = 5;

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
            call.reply()
                    .integer(item.name().length + Math.round(item.size() * unitBytes(item, count)));
        } else {
            call.reply().nil();
        }
    }

    /**
     * Estimates the mean size of a collection's elements in bytes. Returns 1 for a string, whose
     * size is already in bytes.
     */
    private static double unitBytes(Item item, long samples) {
        return switch (item.type()) {
            case NONE, STRING -> 1;
            case LIST -> meanBytes(new ListValue(item), samples);
            case HASH -> meanBytes(new HashValue(item), samples, true);
            case SET -> meanBytes(new SetValue(item), samples, false);
            case ZSET -> meanBytes(new SortedSetValue(item), samples, false) + Double.BYTES;
            case STREAM -> new StreamValue(item).meanEntryBytes(samples);
        };
    }

    private static double meanBytes(ListValue list, long samples) {
        var lengths = new LongSummaryStatistics();
        list.forEach(0, samples, ListEnd.LEFT, (_, _, length) -> lengths.accept(length));
        return lengths.getAverage();
    }

    private static double meanBytes(MemberTable table, long samples, boolean withValues) {
        var lengths = new LongSummaryStatistics();
        table.forEachWhile(
                entry -> {
                    byte[] member = entry.member();
                    lengths.accept(member.length + (withValues ? table.valueLength(member) : 0));
                    return lengths.getCount() < samples;
                });
        return lengths.getAverage();
    }
}
