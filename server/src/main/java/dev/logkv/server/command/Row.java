package dev.logkv.server.command;

import dev.logkv.server.command.Access.Resource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A staged builder that declares one {@link Command}. Its types enforce this order: the {@linkplain
 * Rows name and effect}, the {@linkplain NeedsAccess keys, buckets or channels} that the command
 * uses, its {@linkplain NeedsAudience intended users}, and its handler.
 *
 * <p>The two middle stages have no default, because a wrong default would grant too much without
 * failing any test: undeclared keys escape a user's ACL patterns, and an unmarked command is
 * granted by {@code +@all -@dangerous}. A declaration that omits a stage does not compile.
 */
public final class Row {
    final String name;
    final int arity;
    final String syntax;
    final Group group;
    final Scope scope;
    final EnumSet<Flag> flags = EnumSet.noneOf(Flag.class);
    Set<Category> subjects = Set.of();
    Access access = Access.NONE;
    NamedDatabases databases = NamedDatabases.NONE;
    Route route = Route.BY_KEYS;
    Predicate<byte[][]> blockOption = _ -> false;
    @Nullable Members members;
    @Nullable Predicate<byte[][]> needsRanks;

    private final CommandTable table;

    Row(CommandTable table, Group group, String name, int arity, String syntax, Scope scope) {
        this.table = table;
        this.group = group;
        this.name = name;
        this.arity = arity;
        this.syntax = syntax;
        this.scope = scope;
    }

    /**
     * The stage that declares which keys, buckets or channels a user's ACL patterns must grant. A
     * cluster routes requests by the same keys.
     */
    public final class NeedsAccess {
        NeedsAccess() {}

        /** Declares that the first argument is the command's only key. */
        public NeedsAudience key(Permission permission) {
            return keys(KeyPositions.FIRST, permission);
        }

        public NeedsAudience keys(KeyPositions positions, Permission permission) {
            return keys(positions, (_, _) -> permission);
        }

        /**
         * Declares keys of which the first, such as a destination, needs a different permission.
         */
        public NeedsAudience keys(KeyPositions positions, Permission first, Permission others) {
            return keys(positions, (_, index) -> index == 0 ? first : others);
        }

        /** Declares keys whose permissions depend on the request's options. */
        public NeedsAudience keys(KeyPositions positions, Permission.ByKey permissions) {
            return uses(Resource.KEYS, positions, permissions);
        }

        /**
         * Declares that the command works on all keys of a database. As in Redis, ACL key patterns
         * do not restrict it.
         */
        public NeedsAudience allKeys() {
            route = Route.EVERY_SHARD;
            return uses(Resource.KEYS, KeyPositions.NONE, (_, _) -> Permission.ANY);
        }

        /** Declares that the first argument is a bucket name. */
        public NeedsAudience bucket(Permission permission) {
            return uses(Resource.BUCKETS, KeyPositions.FIRST, (_, _) -> permission);
        }

        /**
         * Declares that the command works on all buckets. Its handler must ask {@link
         * Caller#maySeeBucket}.
         */
        public NeedsAudience allBuckets() {
            route = Route.EVERY_SHARD;
            return uses(Resource.BUCKETS, KeyPositions.NONE, (_, _) -> Permission.ANY);
        }

        /** Declares the fixed range of arguments that are pub/sub channels. */
        public NeedsAudience channels(KeyPositions range) {
            return uses(Resource.CHANNELS, range, (_, _) -> Permission.ANY);
        }

        /** Declares the fixed range of arguments that are pub/sub channel patterns. */
        public NeedsAudience channelPatterns(KeyPositions range) {
            return uses(Resource.CHANNEL_PATTERNS, range, (_, _) -> Permission.ANY);
        }

        /** Declares that no ACL pattern restricts the command's arguments. */
        public NeedsAudience noKeys() {
            return new NeedsAudience();
        }

        private NeedsAudience uses(
                Resource resource, KeyPositions positions, Permission.ByKey permissions) {
            access = new Access(resource, positions, permissions);
            return new NeedsAudience();
        }
    }

    /** The stage that declares a command's intended users. Each method also takes extra flags. */
    public final class NeedsAudience {
        private NeedsAudience() {}

        /** Declares a command for any application, which {@code +@all -@dangerous} grants. */
        public Row ordinary(Flag... more) {
            flags.addAll(List.of(more));
            return Row.this;
        }

        /** Declares a {@link Flag#DANGEROUS} command. */
        public Row dangerous(Flag... more) {
            flags.add(Flag.DANGEROUS);
            return ordinary(more);
        }

        /** Declares a command for operators, which also counts as dangerous. */
        public Row admin(Flag... more) {
            flags.add(Flag.ADMIN);
            return dangerous(more);
        }
    }

    /** Declares ACL categories that replace the defaults of the command's group. */
    public Row about(Category... categories) {
        subjects = Set.of(categories);
        return this;
    }

    /** Declares that the command uses databases other than the selected one. */
    public Row inDatabases(NamedDatabases named) {
        databases = named;
        return this;
    }

    /** Overrides how a cluster routes the command, which by default follows from its keys. */
    public Row routed(Route other) {
        route = other;
        return this;
    }

    /** Declares that the command blocks only for requests that match the predicate. */
    public Row blocksIf(Predicate<byte[][]> hasOption) {
        flags.add(Flag.BLOCKING);
        blockOption = hasOption;
        return this;
    }

    /**
     * Declares which requests probably need a rank tree (the in-memory index of positions in a
     * large sorted set), so that the tree is built before they run.
     */
    public Row ranksIf(Predicate<byte[][]> test) {
        needsRanks = test;
        return this;
    }

    /** Declares which arguments name the collection members that the command reads. */
    public Row reads(Members named) {
        members = named;
        return this;
    }

    /** Adds the row to the table, with a handler that needs only its call. */
    public void runs(Consumer<Call> handler) {
        table.add(this, handler);
    }

    /** Adds the row to the table, with a handler that is a method of an object. */
    public <T> void runs(Receiver<T> receiver, BiConsumer<T, Call> method) {
        runs(receiver.bind(method));
    }
}
