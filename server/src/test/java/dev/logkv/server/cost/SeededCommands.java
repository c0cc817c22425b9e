package dev.logkv.server.cost;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Row;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.CommandTrace;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Gives each command that chooses at random an alias, which runs the same handler with a
 * reproducible seed. The server takes no seed, and the work of these commands depends on it.
 */
final class SeededCommands {
    private static final List<String> RANDOM =
            List.of("HRANDFIELD", "RANDOMKEY", "SPOP", "SRANDMEMBER", "ZRANDMEMBER");
    private static final String PREFIX = "seeded.";

    private SeededCommands() {}

    static void declare(CommandTable table) {
        var seeds = new SplittableRandom(1);
        for (String name : RANDOM) {
            Command real = Objects.requireNonNull(table.named(name.toLowerCase(Locale.ROOT)));
            Rows rows = table.group(real.group());
            Row.NeedsAccess row =
                    real.has(Flag.WRITE)
                            ? rows.write(PREFIX + real.name(), real.arity(), real.syntax())
                            : rows.read(PREFIX + real.name(), real.arity(), real.syntax());
            (real.arity() == 1 ? row.allKeys() : row.key(Permission.READ))
                    .ordinary()
                    .runs(call -> {
                        var _ = call.keyspace().switchTo(new CommandTrace(seeds.nextLong()));
                        real.run(call);
                    });
        }
    }

    /** Returns the name to send for a command in upper case. */
    static String nameOf(String command) {
        return RANDOM.contains(command) ? PREFIX + command : command;
    }
}
