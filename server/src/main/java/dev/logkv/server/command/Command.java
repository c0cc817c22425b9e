package dev.logkv.server.command;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A row of the {@link CommandTable}. It is immutable once the table is complete. */
public final class Command {
    private final int index;
    private final String name;
    private final int arity;
    private final String syntax;
    private final Group group;
    private final Scope scope;
    private final Consumer<Call> handler;
    private final EnumSet<Flag> flags = EnumSet.noneOf(Flag.class);
    private final Map<String, Command> subcommands = new LinkedHashMap<>();
    private KeyPositions keys = KeyPositions.NONE;
    private Set<Category> subjects;
    private Permission.@Nullable ByKey permissions;

    Command(
            int index,
            String name,
            int arity,
            String syntax,
            Group group,
            Scope scope,
            Consumer<Call> handler) {
        this.index = index;
        this.name = name;
        this.arity = arity;
        this.syntax = syntax;
        this.group = group;
        this.scope = scope;
        this.handler = handler;
        subjects = Category.of(group);
    }

    /** Declares flags. */
    public Command with(Flag... more) {
        flags.addAll(List.of(more));
        return this;
    }

    /** Declares which arguments are keys. */
    public Command with(KeyPositions positions) {
        keys = positions;
        return this;
    }

    /** Declares the categories that take the place of its group's. */
    public void about(Category... categories) {
        subjects = Set.of(categories);
    }

    /** Declares the permissions that it needs on its keys. */
    public void needs(Permission.ByKey byKey) {
        permissions = byKey;
    }

    /** Returns the position in {@link CommandTable#all}. */
    public int index() {
        return index;
    }

    /** Returns the name in lower case; for a subcommand, such as {@code client|list}. */
    public String name() {
        return name;
    }

    /** Returns the number of arguments including the name; if negative, the negated minimum. */
    public int arity() {
        return arity;
    }

    /** Returns the arguments after the name, in the notation of Redis's documentation. */
    public String syntax() {
        return syntax;
    }

    /** Returns the name in upper case, followed by the syntax. */
    public String usage() {
        return (name.toUpperCase(Locale.ROOT).replace('|', ' ') + " " + syntax).strip();
    }

    public Group group() {
        return group;
    }

    public Scope scope() {
        return scope;
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Returns whether it may change data, itself or through the commands that its script calls. */
    public boolean mayWrite() {
        return has(Flag.WRITE) || (runsScript() && !has(Flag.READONLY));
    }

    public boolean runsScript() {
        return group == Group.SCRIPTING && scope == Scope.KEY;
    }

    /** Returns the categories by which ACL rules name it. */
    public Set<Category> categories() {
        var categories = EnumSet.of(has(Flag.FAST) ? Category.FAST : Category.SLOW);
        categories.addAll(subjects);
        // A script's own calls are checked, so it counts neither as a read nor as a write.
        if (group != Group.SCRIPTING && (has(Flag.READONLY) || has(Flag.WRITE))) {
            categories.add(has(Flag.WRITE) ? Category.WRITE : Category.READ);
        }
        if (has(Flag.BLOCKING)) {
            categories.add(Category.BLOCKING);
        }
        if (has(Flag.ADMIN)) {
            categories.add(Category.ADMIN);
        }
        if (has(Flag.DANGEROUS)) {
            categories.add(Category.DANGEROUS);
        }
        return categories;
    }

    /** Returns the permission that a request needs on one of its {@linkplain #keys keys}. */
    public Permission permission(byte[][] request, int index) {
        if (permissions != null) {
            return permissions.of(request, index);
        }
        return has(Flag.READONLY) ? Permission.READ : Permission.READ_WRITE;
    }

    public boolean changesSubscriptions() {
        return group == Group.PUBSUB && scope == Scope.CONNECTION;
    }

    public KeyPositions keys() {
        return keys;
    }

    /** Returns the positions of the Redis keys. A {@code KV.*} command has a bucket instead. */
    public KeyPositions redisKeys() {
        return group == Group.BUCKET ? KeyPositions.NONE : keys;
    }

    public Collection<Command> subcommands() {
        return Collections.unmodifiableCollection(subcommands.values());
    }

    public void run(Call call) {
        handler.accept(call);
    }

    Map<String, Command> subcommandsByName() {
        return subcommands;
    }
}
