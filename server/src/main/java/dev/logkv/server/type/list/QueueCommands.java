package dev.logkv.server.type.list;

import static dev.logkv.server.command.Flag.BLOCKING;
import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;
import static dev.logkv.server.type.list.ListEnd.LEFT;
import static dev.logkv.server.type.list.ListEnd.RIGHT;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.MultiPop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands on the ends of lists: pushes, pops, moves and their blocking forms. */
final class QueueCommands {
    private static final String PUSH = "key element [element ...]";
    private static final String BLOCKING_POP = "key [key ...] timeout";
    private static final String MULTI_POP = "numkeys key [key ...] <LEFT | RIGHT> [COUNT count]";
    private static final String MOVE = "source destination <LEFT | RIGHT> <LEFT | RIGHT>";

    private QueueCommands() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.LIST);
        group.grow("lpush", -3, PUSH)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> push(call, LEFT, true));
        group.grow("rpush", -3, PUSH)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> push(call, RIGHT, true));
        group.grow("lpushx", -3, PUSH)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> push(call, LEFT, false));
        group.grow("rpushx", -3, PUSH)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> push(call, RIGHT, false));
        group.write("lpop", -2, "key [count]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> pop(call, LEFT));
        group.write("rpop", -2, "key [count]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> pop(call, RIGHT));
        group.write("blpop", -3, BLOCKING_POP)
                .keys(KeyPositions.ALL_BUT_LAST, READ_WRITE)
                .ordinary(BLOCKING)
                .runs(call -> blockingPop(call, LEFT));
        group.write("brpop", -3, BLOCKING_POP)
                .keys(KeyPositions.ALL_BUT_LAST, READ_WRITE)
                .ordinary(BLOCKING)
                .runs(call -> blockingPop(call, RIGHT));
        group.write("lmpop", -4, MULTI_POP)
                .keys(KeyPositions.counted(1), READ_WRITE)
                .ordinary()
                .runs(QueueCommands::multiPop);
        group.write("blmpop", -5, "timeout " + MULTI_POP)
                .keys(KeyPositions.counted(2), READ_WRITE)
                .ordinary(BLOCKING)
                .runs(QueueCommands::multiPop);
        group.grow("lmove", 5, MOVE)
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary()
                .runs(call -> move(call, end(call, 3), end(call, 4)));
        group.grow("blmove", 6, MOVE + " timeout")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary(BLOCKING)
                .runs(call -> move(call, end(call, 3), end(call, 4)));
        group.grow("rpoplpush", 3, "source destination")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary()
                .runs(call -> move(call, RIGHT, LEFT));
        group.grow("brpoplpush", 4, "source destination timeout")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary(BLOCKING)
                .runs(call -> move(call, RIGHT, LEFT));
    }

    private static void push(Call call, ListEnd end, boolean creates) {
        Item item = call.item(1, Type.LIST);
        if (creates || item.exists()) {
            new ListValue(item).push(end, call.arguments(2));
            item.save(pushEvent(end));
        }
        call.reply().integer(item.size());
    }

    private static void pop(Call call, ListEnd end) {
        if (call.count() > 3) {
            throw CommandException.wrongArity(call.command().name());
        }
        boolean counted = call.count() == 3;
        long count = counted ? call.nonNegative(2) : 1;
        Item item = call.item(1, Type.LIST);
        if (item.exists() && counted) {
            popArray(call, item, end, count);
        } else if (item.exists()) {
            popBulks(call, item, end, 1);
        } else if (counted) {
            call.reply().nilArray();
        } else {
            call.reply().nil();
        }
    }

    private static void blockingPop(Call call, ListEnd end) {
        int last = call.count() - 1;
        List<byte[]> names = call.arguments(1, last);
        if (call.caller().mustAwaitReceipt()) {
            call.awaitAny(names, Type.LIST, call.timeoutMillis(last));
            call.reply().nilArray();
            return;
        }
        Item item = call.awaitFirst(names, Type.LIST, call.timeoutMillis(last));
        replyWithKey(call, item);
        if (item == null) {
            return;
        }
        new ListValue(item)
                .pop(
                        end,
                        1,
                        (array, start, length) -> {
                            call.reply().bulk(array, start, length);
                            if (call.caller().wantsReceipt()
                                    && (long) length + item.name().length <= Receipt.BYTES_MAX) {
                                call.caller()
                                        .keepReceipt(Receipt.of(item, end, array, start, length));
                            }
                        });
        item.save(popEvent(end));
    }

    private static void multiPop(Call call) {
        MultiPop pop = MultiPop.parse(call, Type.LIST, "LEFT", "RIGHT");
        Item item = pop.item();
        replyWithKey(call, item);
        if (item != null) {
            popArray(call, item, pop.secondEnd() ? RIGHT : LEFT, pop.count());
        }
    }

    private static void move(Call call, ListEnd from, ListEnd to) {
        List<byte[]> name = call.arguments(1, 2);
        Item source =
                call.command().has(Flag.BLOCKING)
                        ? call.awaitFirst(name, Type.LIST, call.timeoutMillis(call.count() - 1))
                        : call.firstExisting(name, Type.LIST);
        if (source == null) {
            call.reply().nil();
            return;
        }
        boolean rotates = Arrays.equals(call.argument(1), call.argument(2));
        Item target = rotates ? source : call.item(2, Type.LIST);
        var moved = new ArrayList<byte[]>(1);
        new ListValue(source)
                .pop(
                        from,
                        1,
                        (array, start, length) -> {
                            call.reserve(length);
                            moved.add(Arrays.copyOfRange(array, start, start + length));
                        });
        new ListValue(target).push(to, moved);
        target.save(pushEvent(to));
        source.save(popEvent(from));
        call.reply().bulk(moved.getFirst());
    }

    /**
     * Starts the reply {@code [key, popped]} by writing the key's name. Writes a null array if
     * {@code item} is null.
     */
    private static void replyWithKey(Call call, @Nullable Item item) {
        if (item == null) {
            call.reply().nilArray();
        } else {
            call.reply().array(2);
            call.reply().bulk(item.name());
        }
    }

    private static void popArray(Call call, Item item, ListEnd end, long countMax) {
        long count = Math.min(countMax, item.size());
        call.reply().array(count);
        if (count > 0) {
            popBulks(call, item, end, count);
        }
    }

    private static void popBulks(Call call, Item item, ListEnd end, long count) {
        new ListValue(item).pop(end, count, call.reply()::bulk);
        item.save(popEvent(end));
    }

    private static ListEnd end(Call call, int index) {
        return switch (call.keyword(index)) {
            case "LEFT" -> LEFT;
            case "RIGHT" -> RIGHT;
            default -> throw CommandException.syntax();
        };
    }

    static String pushEvent(ListEnd end) {
        return end == LEFT ? "lpush" : "rpush";
    }

    private static String popEvent(ListEnd end) {
        return end == LEFT ? "lpop" : "rpop";
    }
}
