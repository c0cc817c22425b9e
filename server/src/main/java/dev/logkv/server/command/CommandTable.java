package dev.logkv.server.command;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares every command. Dispatch, introspection and the manual derive from it. It is filled at
 * startup and read-only afterwards, except that the JSON and search commands stay hidden until
 * {@link #enableJson}.
 */
public final class CommandTable {
    /** The end of an error that the JSON commands would have prevented. */
    public static final String JSON_ADVICE =
            "the server was started with --no-json-type, or with jsonType(false)";

    private static final int ECHOED_ARGUMENT_CHARS_MAX = 128;

    private final List<Command> all = new ArrayList<>();
    private final Map<String, Command> topLevel = new HashMap<>();
    private final CommandNames names = new CommandNames();
    private volatile boolean hasJson;

    /** Returns a builder for the commands of a group, which all get the given flags. */
    public Rows group(Group group, Flag... sharedFlags) {
        return new Rows(this, group, Category.of(group), List.of(sharedFlags));
    }

    /** Makes the JSON and search commands exist for clients. Any thread may call this. */
    public void enableJson() {
        hasJson = true;
    }

    public boolean hasJson() {
        return hasJson;
    }

    /** Returns the commands and subcommands that clients see, in the order of their declaration. */
    public List<Command> all() {
        return all.stream().filter(command -> !isHidden(command)).toList();
    }

    /** Like {@link #all}, but includes hidden commands. */
    public List<Command> declared() {
        return Collections.unmodifiableList(all);
    }

    /** Returns the ACL categories that clients see. */
    public List<Category> categories() {
        return Stream.of(Category.values())
                .filter(category ->
                        hasJson || (category != Category.JSON && category != Category.SEARCH))
                .toList();
    }

    /** Returns the command with a name in lower case, or null. It finds no subcommands. */
    public @Nullable Command named(String name) {
        Command command = topLevel.get(name);
        return command == null || isHidden(command) ? null : command;
    }

    /** Returns the command or subcommand of a request, or fails if there is none. */
    public Command find(byte[][] request) {
        Command command = names.find(request[0]);
        if (command == null) {
            throw new CommandException(unknown(request));
        }
        if (isHidden(command)) {
            throw new CommandException(unknown(request).stripTrailing() + "; " + JSON_ADVICE);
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

    /** Like {@link #named}, but finds hidden commands too. */
    @Nullable Command declared(String name) {
        return topLevel.get(name);
    }

    void add(Row row, Consumer<Call> handler) {
        int separator = row.name.indexOf('|');
        Map<String, Command> siblings =
                separator < 0
                        ? topLevel
                        : Objects.requireNonNull(topLevel.get(row.name.substring(0, separator)))
                                .subcommandsByName();
        var command = new Command(all.size(), row, handler);
        if (siblings.putIfAbsent(row.name.substring(separator + 1), command) != null) {
            throw new IllegalStateException(row.name + " is declared twice");
        }
        all.add(command);
        if (separator < 0) {
            names.add(command);
        }
    }

    private boolean isHidden(Command command) {
        return !hasJson && (command.group() == Group.JSON || command.group() == Group.SEARCH);
    }

    private static String lowerCase(byte[] name) {
        return Text.excerpt(name).toLowerCase(Locale.ROOT);
    }

    private static String unknown(byte[][] request) {
        var arguments = new StringBuilder();
        for (int i = 1; i < request.length && arguments.length() < ECHOED_ARGUMENT_CHARS_MAX; i++) {
            String argument = Text.excerpt(request[i]);
            int length =
                    Math.min(argument.length(), ECHOED_ARGUMENT_CHARS_MAX - arguments.length());
            arguments.append('\'').append(argument, 0, length).append("' ");
        }
        return "ERR unknown command '"
                + Text.excerpt(request[0])
                + "', with args beginning with: "
                + arguments;
    }
}
