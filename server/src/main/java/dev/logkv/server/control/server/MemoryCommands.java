package dev.logkv.server.control.server;

import dev.logkv.LogKV;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.node.Stores;
import dev.logkv.server.script.Scripts;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code MEMORY} subcommands that report on the process, not on the data, which is on disk. */
public final class MemoryCommands {
    private final Clients clients;
    private final Stores stores;
    private final @Nullable Scripts scripts;

    public MemoryCommands(Clients clients, Stores stores, @Nullable Scripts scripts) {
        this.clients = clients;
        this.stores = stores;
        this.scripts = scripts;
    }

    public static void declare(CommandTable table, Receiver<MemoryCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.node("memory|stats", 2, "").noKeys().ordinary().runs(self, MemoryCommands::stats);
        group.node("memory|doctor", 2, "").noKeys().ordinary().runs(self, MemoryCommands::doctor);
        // PURGE and MALLOC-STATS concern jemalloc. The replies are those of a Redis that was built
        // without it.
        group.node("memory|purge", 2, "").noKeys().ordinary().runs(call -> call.reply().ok());
        group.node("memory|malloc-stats", 2, "")
                .noKeys()
                .ordinary()
                .runs(call ->
                        call.reply().verbatim("Stats not supported for the current allocator"));
    }

    private void stats(Call call) {
        Map<String, Long> sizes = sizes();
        call.reply().map(sizes.size());
        sizes.forEach((name, bytes) -> {
            call.reply().bulk(name);
            call.reply().integer(bytes);
        });
    }

    private void doctor(Call call) {
        var text = new StringBuilder();
        sizes().forEach((name, bytes) ->
                text.append(String.format(Locale.ROOT, "%s: %,d bytes\n", name, bytes)));
        call.reply()
                .verbatim(
                        text
                                + "The data is on disk. The heap includes garbage, so it is normal for it to approach its maximum.\n");
    }

    private Map<String, Long> sizes() {
        Runtime runtime = Runtime.getRuntime();
        var sizes = new LinkedHashMap<String, Long>();
        sizes.put("total.allocated", runtime.totalMemory() - runtime.freeMemory());
        sizes.put("heap.max", runtime.maxMemory());
        sizes.put(
                "clients.normal",
                clients.all().stream()
                        .mapToLong(client -> client.retainedBytes() + client.output().unreadBytes())
                        .sum());
        sizes.put("lua.caches", scripts == null ? 0 : scripts.usedBytes());
        sizes.put("functions.caches", scripts == null ? 0 : scripts.functionBytes());
        sizes.put(
                "store.cache",
                Stores.cache(stores.all().stream().map(LogKV::stats).toList()).bytes());
        return sizes;
    }
}
