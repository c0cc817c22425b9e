package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Permission;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Index;
import java.util.List;
import java.util.stream.Stream;

/** The commands for aliases. An alias is part of its index's definition, and is dropped with it. */
final class AliasCommands {
    private AliasCommands() {}

    /** Gives an index an alias, which may be taken from another index if it {@code replaces}. */
    static void set(Call call, boolean replaces) {
        Index target = IndexCommands.find(call, 2);
        if (target == null || !target.definition().name().equals(Text.of(call.argument(2)))) {
            throw new CommandException("Unknown index name (or name is an alias itself)");
        }
        IndexCommands.authorize(call, target.schema(), Permission.READ_WRITE);
        String alias = Text.of(call.argument(1));
        Index owner = IndexCommands.find(call, 1);
        if (owner != null && owner.definition().name().equals(alias)) {
            throw new CommandException("Alias conflicts with an existing index name");
        } else if (owner != null && !replaces) {
            throw new CommandException("Alias already exists");
        } else if (owner != null) {
            remove(call, owner, alias);
        }
        put(
                call,
                target,
                Stream.concat(target.definition().aliases().stream(), Stream.of(alias)).distinct());
        call.reply().ok();
    }

    static void delete(Call call) {
        String alias = Text.of(call.argument(1));
        Index owner = IndexCommands.find(call, 1);
        if (owner == null || owner.definition().name().equals(alias)) {
            throw new CommandException("Alias does not exist");
        }
        remove(call, owner, alias);
        call.reply().ok();
    }

    static void list(Call call) {
        List<String> aliases = IndexCommands.readable(call, 1).definition().aliases();
        call.reply().set(aliases.size());
        aliases.forEach(alias -> call.reply().bulk(Text.bytes(alias)));
    }

    private static void remove(Call call, Index owner, String alias) {
        IndexCommands.authorize(call, owner.schema(), Permission.READ_WRITE);
        put(
                call,
                owner,
                owner.definition().aliases().stream().filter(other -> !other.equals(alias)));
    }

    private static void put(Call call, Index index, Stream<String> aliases) {
        call.keyspace()
                .indexes()
                .put(call.database().index(), index.definition().withAliases(aliases.toList()));
    }
}
