package dev.logkv.server.command;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Declares every command. Dispatch, introspection and the manual derive from it. It is filled at
 * startup and read-only afterwards.
 */
public final class CommandTable {
    private static final int ECHOED_ARGUMENT_CHARS_MAX = 128;

    private final List<Command> all = new ArrayList<>();
    private final Map<String, Command> topLevel = new HashMap<>();

    /** Returns the means to declare the commands of a group. */
    public Declarations group(Group group) {
        return new Declarations(group);
    }

    /** Returns all commands and subcommands, in the order of their declaration. */
    public List<Command> all() {
        return Collections.unmodifiableList(all);
    }

    /** Returns the command or subcommand of a request, or fails if there is none. */
    public Command find(byte[][] request) {
        Command command = topLevel.get(lowerCase(request[0]));
        if (command == null) {
            throw unknown(request);
        }
        if (request.length == 1 || command.subcommandsByName().isEmpty()) {
            return command;
        }
        Command subcommand = command.subcommandsByName().get(lowerCase(request[1]));
        if (subcommand == null) {
            throw new CommandException(
                    "ERR unknown subcommand '"
                            + Text.excerpt(request[1])
                            + "'. Try "
                            + command.name().toUpperCase(Locale.ROOT)
                            + " HELP.");
        }
        return subcommand;
    }

    /** Fails if a request has the wrong number of arguments for its command. */
    public static void checkArity(Command command, byte[][] request) {
        if (command.arity() >= 0
                ? request.length != command.arity()
                : request.length < -command.arity()) {
            throw CommandException.wrongArity(command.name());
        }
    }

    private static String lowerCase(byte[] name) {
        return Text.excerpt(name).toLowerCase(Locale.ROOT);
    }

    private static CommandException unknown(byte[][] request) {
        var arguments = new StringBuilder();
        for (int i = 1; i < request.length && arguments.length() < ECHOED_ARGUMENT_CHARS_MAX; i++) {
            String argument = Text.excerpt(request[i]);
            int length =
                    Math.min(argument.length(), ECHOED_ARGUMENT_CHARS_MAX - arguments.length());
            arguments.append('\'').append(argument, 0, length).append("' ");
        }
        return new CommandException(
                "ERR unknown command '"
                        + Text.excerpt(request[0])
                        + "', with args beginning with: "
                        + arguments);
    }

    /**
     * Adds the commands of one group. Commands on data have their key as the first argument unless
     * they declare otherwise. The first subcommand also declares its parent, with a {@code HELP}.
     */
    public final class Declarations {
        private final Group group;

        private Declarations(Group group) {
            this.group = group;
        }

        /** Declares a command that only reads data. */
        public Command read(String name, int arity, String syntax, Consumer<Call> handler) {
            return add(name, arity, syntax, Scope.KEY, handler)
                    .with(KeyPositions.FIRST)
                    .with(Flag.READONLY);
        }

        /** Declares a command that changes data but adds none, so that it works on a full disk. */
        public Command write(String name, int arity, String syntax, Consumer<Call> handler) {
            return add(name, arity, syntax, Scope.KEY, handler)
                    .with(KeyPositions.FIRST)
                    .with(Flag.WRITE);
        }

        /** Declares a command that may add data. */
        public Command grow(String name, int arity, String syntax, Consumer<Call> handler) {
            return write(name, arity, syntax, handler).with(Flag.GROWS);
        }

        /** Declares a command that reads and changes data only through other commands. */
        public Command script(String name, int arity, String syntax, Consumer<Call> handler) {
            return add(name, arity, syntax, Scope.KEY, handler);
        }

        public Command connection(String name, int arity, String syntax, Consumer<Call> handler) {
            return add(name, arity, syntax, Scope.CONNECTION, handler);
        }

        public Command node(String name, int arity, String syntax, Consumer<Call> handler) {
            return add(name, arity, syntax, Scope.NODE, handler);
        }

        private Command add(
                String name, int arity, String syntax, Scope scope, Consumer<Call> handler) {
            int separator = name.indexOf('|');
            Map<String, Command> siblings =
                    separator < 0
                            ? topLevel
                            : parent(name.substring(0, separator), scope).subcommandsByName();
            var command = new Command(all.size(), name, arity, syntax, group, scope, handler);
            if (siblings.putIfAbsent(name.substring(separator + 1), command) != null) {
                throw new IllegalStateException(name + " is declared twice");
            }
            all.add(command);
            return command;
        }

        private Command parent(String name, Scope scope) {
            Command existing = topLevel.get(name);
            Command parent =
                    existing != null
                            ? existing
                            : add(
                                    name,
                                    -2,
                                    "",
                                    scope,
                                    _ -> {
                                        throw new IllegalStateException(
                                                "the arity requires a subcommand");
                                    });
            if (parent.subcommandsByName().isEmpty()) {
                var help =
                        new Command(
                                all.size(),
                                name + "|help",
                                2,
                                "",
                                group,
                                Scope.NODE,
                                call -> help(parent, call));
                parent.subcommandsByName().put("help", help);
                all.add(help);
            }
            return parent;
        }

        private static void help(Command parent, Call call) {
            call.reply().array(1L + parent.subcommands().size());
            call.reply()
                    .status(
                            parent.name().toUpperCase(Locale.ROOT)
                                    + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
            parent.subcommands().forEach(subcommand -> call.reply().status(subcommand.usage()));
        }
    }
}
