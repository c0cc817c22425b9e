package dev.logkv.server.control.cluster;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.routing.RequestSlots;
import java.util.function.Consumer;

/** The subcommands of {@code CLUSTER} on the keys of one slot, which are adjacent in the store. */
final class SlotCommands {
    private static final int PAGE_KEYS = 128;

    private SlotCommands() {}

    static void declare(Rows group) {
        group.read("cluster|countkeysinslot", 3, "slot")
                .allKeys()
                .ordinary()
                .routed(Route.BY_SLOT)
                .runs(call -> call.reply().integer(visit(call, Long.MAX_VALUE, _ -> {})));
        group.read("cluster|getkeysinslot", 4, "slot count")
                .allKeys()
                .ordinary()
                .routed(Route.BY_SLOT)
                .runs(SlotCommands::names);
    }

    private static void names(Call call) {
        long limit = call.integer(3, 0, Long.MAX_VALUE, "ERR Invalid slot or number of keys");
        call.reply().countedArray(() -> visit(call, limit, call.reply()::bulk));
    }

    /** Visits up to {@code limit} keys of the requested slot, and returns the number visited. */
    private static long visit(Call call, long limit, Consumer<byte[]> visitor) {
        int slot = RequestSlots.parse(call.argument(2));
        long cursor = Database.cursorOf(slot);
        long[] count = {0};
        do {
            cursor =
                    call.database()
                            .scanNames(
                                    cursor,
                                    PAGE_KEYS,
                                    name -> count[0] < limit && Slots.of(name) == slot,
                                    name -> {
                                        visitor.accept(name);
                                        count[0]++;
                                    });
        } while (cursor != 0 && Database.slotOf(cursor) == slot && count[0] < limit);
        return count[0];
    }
}
