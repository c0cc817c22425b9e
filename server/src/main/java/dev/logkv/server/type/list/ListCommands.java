package dev.logkv.server.type.list;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.type.Span;

/**
 * The commands that address a list's elements by index or value; see also {@link QueueCommands}.
 */
public final class ListCommands {
    private ListCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table) {
        QueueCommands.declare(table);
        Rows group = table.group(Group.LIST);
        group.read("llen", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(call.header(1).require(Type.LIST).size()));
        group.read("lindex", 3, "key index").key(READ).ordinary().runs(ListCommands::lindex);
        group.read("lrange", 4, "key start stop").key(READ).ordinary().runs(ListCommands::lrange);
        group.read("lpos", -3, "key element [RANK rank] [COUNT num-matches] [MAXLEN len]")
                .key(READ)
                .ordinary()
                .runs(ListCommands::lpos);
        group.grow("lset", 4, "key index element").key(WRITE).ordinary().runs(ListCommands::lset);
        group.grow("linsert", 5, "key <BEFORE | AFTER> pivot element")
                .key(WRITE)
                .ordinary()
                .runs(ListCommands::linsert);
        group.write("lrem", 4, "key count element").key(WRITE).ordinary().runs(ListCommands::lrem);
        group.write("ltrim", 4, "key start stop").key(WRITE).ordinary().runs(ListCommands::ltrim);
    }

    private static void lindex(Call call) {
        Item item = call.item(1, Type.LIST);
        long index = item.exists() ? index(call, item) : -1;
        if (index < 0) {
            call.reply().nil();
        } else {
            new ListValue(item).forEach(index, index + 1, ListEnd.LEFT, call.reply()::bulk);
        }
    }

    private static void lrange(Call call) {
        long start = call.integer(2);
        long stop = call.integer(3);
        var list = new ListValue(call.item(1, Type.LIST));
        Span span = Span.of(start, stop, list.size());
        call.reply().array(span.count());
        list.forEach(span.from(), span.to(), ListEnd.LEFT, call.reply()::bulk);
    }

    private static void lpos(Call call) {
        long rank = 1;
        long count = -1;
        long depth = 0;
        for (int i = 3; i < call.count(); i += 2) {
            switch (call.keyword(i)) {
                case "RANK" -> rank = rank(call, i + 1);
                case "COUNT" ->
                        count =
                                call.integer(
                                        i + 1, 0, Long.MAX_VALUE, "ERR COUNT can't be negative");
                case "MAXLEN" ->
                        depth =
                                call.integer(
                                        i + 1, 0, Long.MAX_VALUE, "ERR MAXLEN can't be negative");
                default -> throw CommandException.syntax();
            }
        }
        ReplyBuffer reply = call.reply();
        long start = reply.mark();
        long found = replyWithMatches(call, rank, count < 0 ? 1 : limit(count), limit(depth));
        if (count >= 0) {
            reply.insert(start, () -> reply.array(found));
        } else if (found == 0) {
            reply.nil();
        }
    }

    private static long rank(Call call, int index) {
        long rank = call.integer(index);
        if (rank == 0) {
            throw new CommandException(
                    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list");
        }
        return rank;
    }

    /**
     * Writes the indexes of matching elements, starting with match number {@code rank}, and returns
     * how many it wrote.
     */
    private static long replyWithMatches(Call call, long rank, long countMax, long depth) {
        long[] found = {1 - limit(rank)};
        new ListValue(call.item(1, Type.LIST))
                .find(
                        call.argument(2),
                        rank < 0 ? ListEnd.RIGHT : ListEnd.LEFT,
                        depth,
                        index -> {
                            if (++found[0] > 0) {
                                call.reply().integer(index);
                            }
                            return found[0] < countMax;
                        });
        return Math.max(0, found[0]);
    }

    private static void lset(Call call) {
        Item item = call.item(1, Type.LIST);
        if (!item.exists()) {
            throw CommandException.noSuchKey();
        }
        long index = index(call, item);
        if (index < 0) {
            throw new CommandException("ERR index out of range");
        }
        new ListValue(item).set(index, call.argument(3));
        item.save("lset");
        call.reply().ok();
    }

    private static void linsert(Call call) {
        ListEnd side =
                switch (call.keyword(2)) {
                    case "BEFORE" -> ListEnd.LEFT;
                    case "AFTER" -> ListEnd.RIGHT;
                    default -> throw CommandException.syntax();
                };
        Item item = call.item(1, Type.LIST);
        var list = new ListValue(item);
        long[] pivot = {-1};
        list.find(
                call.argument(3),
                ListEnd.LEFT,
                list.size(),
                index -> {
                    pivot[0] = index;
                    return false;
                });
        if (pivot[0] < 0) {
            call.reply().integer(item.exists() ? -1 : 0);
            return;
        }
        list.insert(pivot[0], side, call.argument(4));
        item.save("linsert");
        call.reply().integer(item.size());
    }

    private static void lrem(Call call) {
        long count = call.integer(2);
        Item item = call.item(1, Type.LIST);
        ListEnd first = count < 0 ? ListEnd.RIGHT : ListEnd.LEFT;
        long removed = new ListValue(item).remove(call.argument(3), first, limit(count));
        if (removed > 0) {
            item.save("lrem");
        }
        call.reply().integer(removed);
    }

    private static void ltrim(Call call) {
        long start = call.integer(2);
        long stop = call.integer(3);
        Item item = call.item(1, Type.LIST);
        Span kept = Span.of(start, stop, item.size());
        if (kept.count() < item.size()) {
            if (kept.count() == 0) {
                item.reset(Type.LIST);
            } else {
                var list = new ListValue(item);
                list.pop(ListEnd.RIGHT, list.size() - kept.to(), null);
                list.pop(ListEnd.LEFT, kept.from(), null);
            }
            item.save("ltrim");
        } else if (item.exists()) {
            // Redis reports a change even if it removes nothing.
            call.keyspace().events().add(new KeyEvent.Modified(item.key()));
            item.notify(Type.LIST.eventClass(), "ltrim");
        }
        call.reply().ok();
    }

    /**
     * Resolves argument 2 as an index into a list. The result is negative if the index is out of
     * range.
     */
    private static long index(Call call, Item item) {
        long index = call.integer(2);
        return index < 0 ? index + item.size() : index < item.size() ? index : -1;
    }

    /** Returns a count's absolute value, or {@link Long#MAX_VALUE} for 0, which means no limit. */
    private static long limit(long count) {
        return count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    }
}
