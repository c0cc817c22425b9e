package dev.logkv.server.command;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * Starts the command declarations, or {@linkplain Row rows}, of one group. Each method takes the
 * command's {@linkplain Command#name name}, {@linkplain Command#arity arity} and {@linkplain
 * Command#syntax syntax}. Declaring the first subcommand also declares its parent command; see
 * {@link #container}.
 */
public final class Rows {
    private final CommandTable table;
    private final Group group;
    private final Set<Category> subjects;
    private final List<Flag> sharedFlags;

    Rows(CommandTable table, Group group, Set<Category> subjects, List<Flag> sharedFlags) {
        this.table = table;
        this.group = group;
        this.subjects = subjects;
        this.sharedFlags = sharedFlags;
    }

    /** Returns a builder whose commands get these ACL categories instead of the group's. */
    public Rows about(Category... categories) {
        return new Rows(table, group, Set.of(categories), sharedFlags);
    }

    /** Starts a command that only reads data. */
    public Row.NeedsAccess read(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.KEY, Flag.READONLY);
    }

    /** Starts a command that changes data but adds none, so that it works on a full disk. */
    public Row.NeedsAccess write(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.KEY, Flag.WRITE);
    }

    /** Starts a command that may add data. */
    public Row.NeedsAccess grow(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.KEY, Flag.WRITE, Flag.GROWS);
    }

    /** Starts a command that reads and changes data only through other commands. */
    public Row.NeedsAccess script(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.KEY, Flag.RUNS_SCRIPT);
    }

    /** Starts a command on the client's connection. */
    public Row.NeedsAccess connection(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.CONNECTION);
    }

    /** Starts a command on the server process. */
    public Row.NeedsAccess node(String name, int arity, String syntax) {
        return start(name, arity, syntax, Scope.NODE);
    }

    /** Declares a command that has subcommands, and its {@code HELP}, unless they exist. */
    public void container(String name) {
        if (table.declared(name) == null) {
            new Row(table, group, name, -2, "", Scope.NODE)
                    .runs(_ -> {
                        throw new IllegalStateException("the arity requires a subcommand");
                    });
        }
        Command container = Objects.requireNonNull(table.declared(name));
        if (container.subcommands().isEmpty()) {
            row(name + "|help", 2, "", Scope.NODE).runs(call -> help(container, call));
        }
    }

    private Row.NeedsAccess start(
            String name, int arity, String syntax, Scope scope, Flag... effects) {
        int separator = name.indexOf('|');
        if (separator >= 0) {
            container(name.substring(0, separator));
        }
        Row row = row(name, arity, syntax, scope);
        row.flags.addAll(List.of(effects));
        return row.new NeedsAccess();
    }

    private Row row(String name, int arity, String syntax, Scope scope) {
        var row = new Row(table, group, name, arity, syntax, scope);
        row.subjects = subjects;
        row.flags.addAll(sharedFlags);
        return row;
    }

    private static void help(Command container, Call call) {
        call.reply().array(1L + container.subcommands().size());
        call.reply()
                .status(
                        container.name().toUpperCase(Locale.ROOT)
                                + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        container.subcommands().forEach(subcommand -> call.reply().status(subcommand.usage()));
    }
}
