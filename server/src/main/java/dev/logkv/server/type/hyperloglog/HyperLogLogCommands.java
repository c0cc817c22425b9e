package dev.logkv.server.type.hyperloglog;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;

/** The commands that estimate the number of distinct elements. */
public final class HyperLogLogCommands {
    private HyperLogLogCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.HYPERLOGLOG);
        group.grow("pfadd", -2, "key [element ...]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(HyperLogLogCommands::pfadd);
        group.read("pfcount", -2, "key [key ...]")
                .keys(KeyPositions.ALL, READ)
                .ordinary()
                .runs(HyperLogLogCommands::pfcount);
        group.grow("pfmerge", -2, "destination [key ...]")
                .keys(KeyPositions.ALL, READ_WRITE, READ)
                .ordinary()
                .runs(HyperLogLogCommands::pfmerge);
        group.grow("pfdebug", 3, "<ENCODING | DECODE | GETREG | TODENSE> key")
                .keys(KeyPositions.SECOND, READ)
                .admin()
                .runs(HyperLogLogCommands::pfdebug);
    }

    private static void pfadd(Call call) {
        Item item = call.item(1, Type.STRING);
        var sketch = new Sketch(item);
        boolean changed = !item.exists();
        for (byte[] element : call.arguments(2)) {
            changed |= sketch.add(element);
        }
        if (changed) {
            sketch.saveAdded();
        }
        call.reply().integer(changed);
    }

    private static void pfcount(Call call) {
        if (call.count() > 2) {
            byte[] ranks = new byte[Registers.COUNT];
            mergeKeys(call, ranks);
            call.reply().integer(Cardinality.of(ranks));
            return;
        }
        var sketch = new Sketch(call.item(1, Type.STRING));
        // Cache the new count in the key if this read is allowed to write, which is the case
        // whenever it may delete expired keys.
        boolean caches = sketch.isStale() && !call.keyspace().keepsExpired();
        call.reply().integer(sketch.count());
        if (caches) {
            sketch.save();
        }
    }

    private static void pfmerge(Call call) {
        byte[] ranks = new byte[Registers.COUNT];
        var destination = new Sketch(call.item(1, Type.STRING));
        if (mergeKeys(call, ranks)) {
            destination.makeDense();
        }
        destination.raiseAll(ranks);
        destination.saveAdded();
        call.reply().ok();
    }

    /** Merges all of a request's sketches into ranks, and returns whether any is dense. */
    private static boolean mergeKeys(Call call, byte[] ranks) {
        boolean anyDense = false;
        for (int i = 1; i < call.count(); i++) {
            var sketch = new Sketch(call.item(i, Type.STRING));
            sketch.registers().mergeInto(ranks);
            anyDense |= sketch.isDense();
        }
        return anyDense;
    }

    private static void pfdebug(Call call) {
        Item item = call.item(2, Type.STRING);
        if (!item.exists()) {
            throw new CommandException("ERR The specified key does not exist");
        }
        var sketch = new Sketch(item);
        switch (call.keyword(1)) {
            case "ENCODING" -> call.reply().status(sketch.isDense() ? "dense" : "sparse");
            case "DECODE" -> {
                if (!(sketch.registers() instanceof SparseRegisters sparse)) {
                    throw new CommandException("ERR HLL encoding is not sparse");
                }
                call.reply().bulk(sparse.describe());
            }
            case "GETREG" -> {
                saveDense(sketch);
                call.reply().array(Registers.COUNT);
                for (byte rank : sketch.ranks()) {
                    call.reply().integer(rank);
                }
            }
            case "TODENSE" -> {
                call.reply().integer(!sketch.isDense());
                saveDense(sketch);
            }
            default ->
                    throw new CommandException(
                            "ERR Unknown PFDEBUG subcommand '"
                                    + Text.excerpt(call.argument(1))
                                    + "'");
        }
    }

    private static void saveDense(Sketch sketch) {
        if (!sketch.isDense()) {
            sketch.makeDense();
            sketch.save();
        }
    }
}
