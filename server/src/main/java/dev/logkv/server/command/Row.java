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
 * The declaration of one {@link Command}, in stages whose types enforce their order: its
 * {@linkplain Rows name and effect}, the {@linkplain NeedsAccess keys, buckets or channels} that it
 * uses, the {@linkplain NeedsAudience users} whom it is for, and its handler.
 *
 * <p>The two stages in the middle have no default, because a wrong default would grant too much
 * without failing any test: undeclared keys escape a user's patterns, and an unmarked command is
 * granted by {@code +@all -@dangerous}. A row that omits one does not compile.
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

    /** The stage that says what a user's patterns must grant. A cluster routes by the same keys. */
    public final class NeedsAccess {
        NeedsAccess() {}

        /** Its first argument is its only key. */
        public NeedsAudience key(Permission permission) {
            return keys(KeyPositions.FIRST, permission);
        }

        public NeedsAudience keys(KeyPositions positions, Permission permission) {
            return keys(positions, (_, _) -> permission);
        }

        /** Its first key needs another permission than the others, as a destination does. */
        public NeedsAudience keys(KeyPositions positions, Permission first, Permission others) {
            return keys(positions, (_, index) -> index == 0 ? first : others);
        }

        /** The permission depends on the request's options. */
        public NeedsAudience keys(KeyPositions positions, Permission.ByKey permissions) {
            return uses(Resource.KEYS, positions, permissions);
        }

        /** It works on all keys of a database. As in Redis, no key pattern restricts it. */
        public NeedsAudience allKeys() {
            route = Route.EVERY_SHARD;
            return uses(Resource.KEYS, KeyPositions.NONE, (_, _) -> Permission.ANY);
        }

        /** Its first argument is a bucket. */
        public NeedsAudience bucket(Permission permission) {
            return uses(Resource.BUCKETS, KeyPositions.FIRST, (_, _) -> permission);
        }

        /** It works on all buckets. Its handler must ask {@link Caller#maySeeBucket}. */
        public NeedsAudience allBuckets() {
            route = Route.EVERY_SHARD;
            return uses(Resource.BUCKETS, KeyPositions.NONE, (_, _) -> Permission.ANY);
        }

        /** It publishes or subscribes to the channels in a fixed range of arguments. */
        public NeedsAudience channels(KeyPositions range) {
            return uses(Resource.CHANNELS, range, (_, _) -> Permission.ANY);
        }

        /** It subscribes to the patterns in a fixed range of arguments. */
        public NeedsAudience channelPatterns(KeyPositions range) {
            return uses(Resource.CHANNEL_PATTERNS, range, (_, _) -> Permission.ANY);
        }

        /** No pattern restricts it: a user who may run it may do so with any arguments. */
        public NeedsAudience noKeys() {
            return new NeedsAudience();
        }

        private NeedsAudience uses(
                Resource resource, KeyPositions positions, Permission.ByKey permissions) {
            access = new Access(resource, positions, permissions);
            return new NeedsAudience();
        }
    }

    /** The stage that says whom a command is for. Each choice also takes its other flags. */
    public final class NeedsAudience {
        private NeedsAudience() {}

        /** It is for any application, and {@code +@all -@dangerous} grants it. */
        public Row ordinary(Flag... more) {
            flags.addAll(List.of(more));
            return Row.this;
        }

        /** It is {@link Flag#DANGEROUS}. */
        public Row dangerous(Flag... more) {
            flags.add(Flag.DANGEROUS);
            return ordinary(more);
        }

        /** It is for operators, and also dangerous. */
        public Row admin(Flag... more) {
            flags.add(Flag.ADMIN);
            return dangerous(more);
        }
    }

    /** Declares the ACL categories that take the place of its group's. */
    public Row about(Category... categories) {
        subjects = Set.of(categories);
        return this;
    }

    /** Declares that it uses other databases than the selected one. */
    public Row inDatabases(NamedDatabases named) {
        databases = named;
        return this;
    }

    /** Declares a route other than the one that follows from its keys. */
    public Row routed(Route other) {
        route = other;
        return this;
    }

    /** Declares that it waits only if a request has an option, which a predicate recognizes. */
    public Row blocksIf(Predicate<byte[][]> hasOption) {
        flags.add(Flag.BLOCKING);
        blockOption = hasOption;
        return this;
    }

    /**
     * Declares which requests probably need the rank tree of their key, so that it is built first.
     */
    public Row ranksIf(Predicate<byte[][]> test) {
        needsRanks = test;
        return this;
    }

    /** Declares the members that it reads. */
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
