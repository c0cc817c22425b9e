package dev.logkv.server.data;

import static dev.logkv.server.type.ListEnd.LEFT;
import static dev.logkv.server.type.ListEnd.RIGHT;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.ListEnd;
import dev.logkv.server.type.ListValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands on the ends of lists: pushes, pops, moves and their blocking forms. */
public final class QueueCommands {
    private static final String PUSH = "key element [element ...]";
    private static final String BLOCKING_POP = "key [key ...] timeout";
    private static final String MULTI_POP = "numkeys key [key ...] <LEFT | RIGHT> [COUNT count]";
    private static final String MOVE = "source destination <LEFT | RIGHT> <LEFT | RIGHT>";

    private QueueCommands() {}

    public static void declare(CommandTable table) {
        CommandTable.Declarations group = table.group(Group.LIST);
        KeyPositions allButLast = KeyPositions.range(1, -2, 1);
        group.grow("lpush", -3, PUSH, call -> push(call, LEFT, true));
        group.grow("rpush", -3, PUSH, call -> push(call, RIGHT, true));
        group.grow("lpushx", -3, PUSH, call -> push(call, LEFT, false));
        group.grow("rpushx", -3, PUSH, call -> push(call, RIGHT, false));
        group.write("lpop", -2, "key [count]", call -> pop(call, LEFT));
        group.write("rpop", -2, "key [count]", call -> pop(call, RIGHT));
        group.write("blpop", -3, BLOCKING_POP, call -> blockingPop(call, LEFT))
                .with(allButLast)
                .with(Flag.BLOCKING);
        group.write("brpop", -3, BLOCKING_POP, call -> blockingPop(call, RIGHT))
                .with(allButLast)
                .with(Flag.BLOCKING);
        group.write("lmpop", -4, MULTI_POP, QueueCommands::multiPop)
                .with(KeyPositions.NONE.andCounted(1));
        group.write("blmpop", -5, "timeout " + MULTI_POP, QueueCommands::multiPop)
                .with(KeyPositions.NONE.andCounted(2))
                .with(Flag.BLOCKING);
        group.grow("lmove", 5, MOVE, call -> move(call, end(call, 3), end(call, 4)))
                .with(KeyPositions.FIRST_TWO);
        group.grow("blmove", 6, MOVE + " timeout", call -> move(call, end(call, 3), end(call, 4)))
                .with(KeyPositions.FIRST_TWO)
                .with(Flag.BLOCKING);
        group.grow("rpoplpush", 3, "source destination", call -> move(call, RIGHT, LEFT))
                .with(KeyPositions.FIRST_TWO);
        group.grow("brpoplpush", 4, "source destination timeout", call -> move(call, RIGHT, LEFT))
                .with(KeyPositions.FIRST_TWO)
                .with(Flag.BLOCKING);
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
        Item item = call.awaitFirst(call.arguments(1, last), Type.LIST, call.timeoutMillis(last));
        replyWithKey(call, item);
        if (item != null) {
            popBulks(call, item, end, 1);
        }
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

    /** Starts a pair of a key's name and what is popped from it, or writes null without a key. */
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

    private static String pushEvent(ListEnd end) {
        return end == LEFT ? "lpush" : "rpush";
    }

    private static String popEvent(ListEnd end) {
        return end == LEFT ? "lpop" : "rpop";
    }
}
