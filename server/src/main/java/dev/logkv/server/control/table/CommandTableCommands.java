package dev.logkv.server.control.table;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.control.Modules;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** {@code COMMAND} and its subcommands, which report the command table. */
public final class CommandTableCommands {
    private final CommandTable table;

    private CommandTableCommands(CommandTable table) {
        this.table = table;
    }

    public static void declare(CommandTable table) {
        var commands = new CommandTableCommands(table);
        Rows group = table.group(Group.SERVER, Flag.HANDSHAKE).about(Category.CONNECTION);
        group.node("command", -1, "").noKeys().ordinary().runs(commands::info);
        group.node("command|count", 2, "")
                .noKeys()
                .ordinary()
                .runs(call -> call.reply().integer(commands.topLevel().size()));
        group.node("command|info", -2, "[command-name ...]")
                .noKeys()
                .ordinary()
                .runs(commands::info);
        group.node("command|docs", -2, "[command-name ...]")
                .noKeys()
                .ordinary()
                .runs(commands::docs);
        group.node(
                        "command|list",
                        -2,
                        "[FILTERBY <MODULE module-name | ACLCAT category | PATTERN pattern>]")
                .noKeys()
                .ordinary()
                .runs(commands::list);
        group.node("command|getkeys", -3, "command [arg ...]")
                .noKeys()
                .ordinary()
                .runs(call -> commands.keys(call, false));
        group.node("command|getkeysandflags", -3, "command [arg ...]")
                .noKeys()
                .ordinary()
                .runs(call -> commands.keys(call, true));
    }

    private void info(Call call) {
        ReplyBuffer reply = call.reply();
        if (call.count() <= 2) {
            reply.array(topLevel().size());
            topLevel().forEach(command -> CommandDescriptions.writeInfo(reply, command));
            return;
        }
        reply.array(call.count() - 2);
        for (byte[] name : call.arguments(2)) {
            named(name)
                    .ifPresentOrElse(
                            command -> CommandDescriptions.writeInfo(reply, command), reply::nil);
        }
    }

    private void docs(Call call) {
        CommandDescriptions.writeDocs(
                call.reply(),
                call.count() == 2
                        ? topLevel()
                        : call.arguments(2).stream()
                                .flatMap(name -> named(name).stream())
                                .toList());
    }

    private void list(Call call) {
        if (call.count() != 2 && (call.count() != 5 || !call.keyword(2).equals("FILTERBY"))) {
            throw CommandException.syntax();
        }
        call.reply()
                .bulks(
                        table.all().stream()
                                .filter(
                                        call.count() == 2
                                                ? _ -> true
                                                : filter(call.keyword(3), call.argument(4)))
                                .map(command -> Text.bytes(command.name()))
                                .toList());
    }

    private static Predicate<Command> filter(String kind, byte[] argument) {
        String text = Text.of(argument).toLowerCase(Locale.ROOT);
        Category category = Category.named(text);
        byte[] pattern = Text.bytes(text);
        return switch (kind) {
            case "MODULE" -> command -> text.equalsIgnoreCase(Modules.nameOf(command.group()));
            case "ACLCAT" -> command -> command.categories().contains(category);
            case "PATTERN" -> command -> Glob.matches(pattern, Text.bytes(command.name()));
            default -> throw CommandException.syntax();
        };
    }

    private void keys(Call call, boolean withFlags) {
        byte[][] request = call.arguments(2).toArray(byte[][]::new);
        Command command;
        try {
            command = table.find(request);
        } catch (CommandException _) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (command.keys().equals(KeyPositions.NONE)) {
            throw new CommandException("ERR The command has no key arguments");
        }
        try {
            CommandTable.checkArity(command, request);
        } catch (CommandException _) {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }
        List<byte[]> keys = command.keys().keysOf(request);
        call.reply().array(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            if (withFlags) {
                call.reply().array(2);
            }
            call.reply().bulk(keys.get(i));
            if (withFlags) {
                CommandDescriptions.writeSet(call.reply(), KeyFlags.of(command, request, i));
            }
        }
    }

    private List<Command> topLevel() {
        return table.all().stream().filter(command -> !command.isSubcommand()).toList();
    }

    private Optional<Command> named(byte[] name) {
        String wanted = Text.excerpt(name).toLowerCase(Locale.ROOT);
        return table.all().stream().filter(command -> command.name().equals(wanted)).findAny();
    }
}
