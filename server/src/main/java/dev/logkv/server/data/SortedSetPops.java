package dev.logkv.server.data;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.Scored;
import dev.logkv.server.type.Selection;
import dev.logkv.server.type.SortedSetValue;
import java.util.function.Consumer;

/** The commands that remove and return the lowest or highest members of a sorted set. */
final class SortedSetPops {
    private static final String MULTI_SYNTAX = "numkeys key [key ...] <MIN | MAX> [COUNT count]";

    private SortedSetPops() {}

    static void declare(CommandTable.Declarations group) {
        for (boolean highest : new boolean[] {false, true}) {
            String name = event(highest);
            group.write(name, -2, "key [count]", call -> zpop(call, highest));
            group.write("b" + name, -3, "key [key ...] timeout", call -> bzpop(call, highest))
                    .with(KeyPositions.range(1, -2, 1))
                    .with(Flag.BLOCKING);
        }
        group.write("zmpop", -4, MULTI_SYNTAX, SortedSetPops::zmpop)
                .with(KeyPositions.NONE.andCounted(1));
        group.write("bzmpop", -5, "timeout " + MULTI_SYNTAX, SortedSetPops::zmpop)
                .with(KeyPositions.NONE.andCounted(2))
                .with(Flag.BLOCKING);
    }

    private static void zpop(Call call, boolean highest) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        boolean counted = call.count() == 3;
        long count = counted ? call.nonNegative(2) : 1;
        Item item = call.item(1, Type.ZSET);
        new ScoredReply(call.reply(), true, counted && call.reply().isResp3())
                .write(writer -> pop(item, highest, count, writer));
    }

    private static void bzpop(Call call, boolean highest) {
        int last = call.count() - 1;
        Item item = call.awaitFirst(call.arguments(1, last), Type.ZSET, call.timeoutMillis(last));
        if (item == null) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(3);
        call.reply().bulk(item.name());
        pop(item, highest, 1, new ScoredReply(call.reply(), true, false)::writeElement);
    }

    private static void zmpop(Call call) {
        MultiPop pop = MultiPop.parse(call, Type.ZSET, "MIN", "MAX");
        Item item = pop.item();
        if (item == null) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(2);
        call.reply().bulk(item.name());
        new ScoredReply(call.reply(), true, true)
                .write(writer -> pop(item, pop.secondEnd(), pop.count(), writer));
    }

    private static long pop(Item item, boolean highest, long count, Consumer<Scored> writer) {
        long popped =
                new SortedSetValue(item).removeAll(Selection.all(highest).slice(0, count), writer);
        if (popped > 0) {
            item.save(event(highest));
        }
        return popped;
    }

    private static String event(boolean highest) {
        return highest ? "zpopmax" : "zpopmin";
    }
}
