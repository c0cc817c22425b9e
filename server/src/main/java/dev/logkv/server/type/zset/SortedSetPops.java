package dev.logkv.server.type.zset;

import static dev.logkv.server.command.Flag.BLOCKING;
import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ_WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.MultiPop;
import java.util.function.Consumer;

/** The commands that remove and return the lowest or highest members of a sorted set. */
final class SortedSetPops {
    private static final String MULTI_SYNTAX = "numkeys key [key ...] <MIN | MAX> [COUNT count]";

    private SortedSetPops() {}

    static void declare(Rows group) {
        group.write("zpopmin", -2, "key [count]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> zpop(call, false));
        group.write("bzpopmin", -3, "key [key ...] timeout")
                .keys(KeyPositions.ALL_BUT_LAST, READ_WRITE)
                .ordinary(FAST, BLOCKING)
                .runs(call -> bzpop(call, false));
        group.write("zpopmax", -2, "key [count]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> zpop(call, true));
        group.write("bzpopmax", -3, "key [key ...] timeout")
                .keys(KeyPositions.ALL_BUT_LAST, READ_WRITE)
                .ordinary(FAST, BLOCKING)
                .runs(call -> bzpop(call, true));
        group.write("zmpop", -4, MULTI_SYNTAX)
                .keys(KeyPositions.counted(1), READ_WRITE)
                .ordinary()
                .runs(SortedSetPops::zmpop);
        group.write("bzmpop", -5, "timeout " + MULTI_SYNTAX)
                .keys(KeyPositions.counted(2), READ_WRITE)
                .ordinary(BLOCKING)
                .runs(SortedSetPops::zmpop);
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
