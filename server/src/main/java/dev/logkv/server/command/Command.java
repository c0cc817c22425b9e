package dev.logkv.server.command;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command's metadata and handler, built from its {@link Row} declaration. Immutable once the
 * {@link CommandTable} is complete.
 */
public final class Command {
    private final int index;
    private final String name;
    private final int arity;
    private final String syntax;
    private final Group group;
    private final Scope scope;
    private final Set<Flag> flags;
    private final Set<Category> categories;
    private final boolean isRepeatable;
    private final boolean isDeferrable;
    private final Access access;
    private final NamedDatabases databases;
    private final Route route;
    private final Predicate<byte[][]> blockOption;
    private final @Nullable Members members;
    private final @Nullable Predicate<byte[][]> needsRanks;
    private final Consumer<Call> handler;
    private final Map<String, Command> subcommands = new LinkedHashMap<>();

    Command(int index, Row row, Consumer<Call> handler) {
        this.index = index;
        this.handler = handler;
        name = row.name;
        arity = row.arity;
        syntax = row.syntax;
        group = row.group;
        scope = row.scope;
        flags = EnumSet.copyOf(row.flags);
        categories = Collections.unmodifiableSet(categories(row.subjects, flags, row.route));
        isRepeatable =
                scope == Scope.KEY
                        || flags.contains(Flag.RUNS_TRANSACTION)
                        || flags.contains(Flag.WATCHES)
                        || (flags.contains(Flag.IN_SCRIPTS)
                                && !flags.contains(Flag.REPORTS_STATISTICS));
        access = row.access;
        databases = row.databases;
        route = row.route;
        blockOption = row.blockOption;
        members = row.members;
        needsRanks = row.needsRanks;
        isDeferrable = has(Flag.READONLY) && usesOnlyItsCall() && !usesBuckets();
    }

    /** Returns the position in {@link CommandTable#all}. */
    public int index() {
        return index;
    }

    /** Returns the lowercase name. A subcommand's name has the form {@code client|list}. */
    public String name() {
        return name;
    }

    /** Returns the number of arguments including the name; if negative, the negated minimum. */
    public int arity() {
        return arity;
    }

    public NamedDatabases databases() {
        return databases;
    }

    /** Returns the arguments after the name, in the notation of Redis's documentation. */
    public String syntax() {
        return syntax;
    }

    /** Returns the name in upper case, followed by the syntax. */
    public String usage() {
        return (name.toUpperCase(Locale.ROOT).replace('|', ' ') + " " + syntax).strip();
    }

    public boolean isSubcommand() {
        return name.indexOf('|') >= 0;
    }

    /** Returns the command's documentation group. No behavior depends on the group. */
    public Group group() {
        return group;
    }

    public Scope scope() {
        return scope;
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Returns whether the command may change data, directly or through a script. */
    public boolean mayWrite() {
        return has(Flag.WRITE) || (has(Flag.RUNS_SCRIPT) && !has(Flag.READONLY));
    }

    /** Returns whether a server that is still loading its data refuses the command. */
    public boolean needsStore() {
        return scope == Scope.KEY || has(Flag.NEEDS_STORE) || has(Flag.NEEDS_SCRIPTS);
    }

    /** Returns whether undoing the command leaves no trace, so that its request can run again. */
    public boolean isRepeatable() {
        return isRepeatable;
    }

    /**
     * Returns whether the reply can be produced later, from a snapshot. Bucket commands do not
     * qualify, because bucket entries continue to expire in a snapshot.
     */
    public boolean isDeferrable() {
        return isDeferrable;
    }

    public boolean isAllowedInScripts() {
        return usesOnlyItsCall() || has(Flag.IN_SCRIPTS);
    }

    /** Returns whether the command works on stored data, and needs no script interpreter. */
    public boolean usesOnlyItsCall() {
        return scope == Scope.KEY && !has(Flag.RUNS_SCRIPT) && !has(Flag.ON_LIBRARIES);
    }

    /**
     * Returns whether the command works on the shard of its keys, never blocks, and changes no
     * connection state. The client's next request can then be checked and routed before this one
     * has run. Function calls do not qualify: all shards share a library's Lua variables, and
     * changes to those variables cannot be undone.
     */
    public boolean isShardLocal() {
        return scope == Scope.KEY
                && route == Route.BY_KEYS
                && !has(Flag.BLOCKING)
                && !has(Flag.CALLS_FUNCTION);
    }

    /** Returns whether a request has the option that makes it wait, as {@code XREAD BLOCK} does. */
    public boolean asksToBlock(byte[][] request) {
        return blockOption.test(request);
    }

    /** Returns the categories by which ACL rules can refer to the command. */
    public Set<Category> categories() {
        return categories;
    }

    public Access access() {
        return access;
    }

    public Route route() {
        return route;
    }

    /** Returns whether the command works on buckets instead of Redis keys. */
    public boolean usesBuckets() {
        return access.resource() == Access.Resource.BUCKETS;
    }

    /** Returns the positions of the keys or the bucket, by which a cluster routes a request. */
    public KeyPositions keys() {
        return usesBuckets() ? access.positions() : redisKeys();
    }

    /** Returns the positions of the Redis keys. */
    public KeyPositions redisKeys() {
        return access.resource() == Access.Resource.KEYS ? access.positions() : KeyPositions.NONE;
    }

    /** Returns which arguments name the collection members that the command reads, or null. */
    public @Nullable Members members() {
        return members;
    }

    /** See {@link Row#ranksIf}. */
    public boolean needsRanks(byte[][] request) {
        return needsRanks != null && needsRanks.test(request);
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

    private static Set<Category> categories(Set<Category> subjects, Set<Flag> flags, Route route) {
        var categories = EnumSet.of(flags.contains(Flag.FAST) ? Category.FAST : Category.SLOW);
        categories.addAll(subjects);
        if (flags.contains(Flag.WRITE)) {
            categories.add(Category.WRITE);
        }
        // Exclude scripts from the @read category, because each command that they call is checked
        // separately. As in Redis, also exclude the commands that read function libraries or list a
        // slot's keys.
        if (flags.contains(Flag.READONLY)
                && !flags.contains(Flag.RUNS_SCRIPT)
                && !flags.contains(Flag.ON_LIBRARIES)
                && route != Route.BY_SLOT) {
            categories.add(Category.READ);
        }
        if (flags.contains(Flag.BLOCKING)) {
            categories.add(Category.BLOCKING);
        }
        if (flags.contains(Flag.ADMIN)) {
            categories.add(Category.ADMIN);
        }
        if (flags.contains(Flag.DANGEROUS)) {
            categories.add(Category.DANGEROUS);
        }
        return categories;
    }
}
