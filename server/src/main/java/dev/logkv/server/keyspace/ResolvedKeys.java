package dev.logkv.server.keyspace;

import dev.logkv.server.rank.Division;
import dev.logkv.server.storage.Cell;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cells of the keys and members that one request names, in the order in which its handlers
 * probably use them. A handler that passes one of the request's own arguments thus gets the cell
 * without hashing the name or searching for it. Any other name is resolved again, with the same
 * result. Not thread-safe.
 */
public final class ResolvedKeys {
    /** A name is sought among this many links, starting with the one that was found last. */
    private static final int SOUGHT_LINKS = 3;

    /** A name, and its cell within a scope: the id of a collection, or a complemented partition. */
    public static final class Link {
        private final byte[] name;
        private final long scope;
        private final Cell cell;
        private @Nullable Link next;

        private Link(byte[] name, long scope, Cell cell) {
            this.name = name;
            this.scope = scope;
            this.cell = cell;
        }

        public Cell cell() {
            return cell;
        }

        public boolean isMember() {
            return scope >= 0;
        }

        /** Adds the member of a collection after this link, and plans its read. */
        public Link thenMember(byte[] member, Elements elements, byte[] elementKey) {
            var added = new Link(member, elements.id(), elements.plan(elementKey));
            added.next = next;
            next = added;
            return added;
        }
    }

    private final Keyspace keyspace;
    private @Nullable Link current;
    private @Nullable Link last;

    /** The tasks that bring its data from the disk. */
    private List<Runnable> loads = List.of();

    /** Whether a later request of the same turn has such tasks. */
    private boolean precedesLoads;

    /** The work on a rank tree that a later request of the same turn needs, or null. */
    private Division.@Nullable Pending division;

    public ResolvedKeys(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Adds a key and plans the read of its entry. Returns null if another shard has it. */
    public @Nullable Link add(int database, byte[] name, int slot) {
        if (!keyspace.slots().contains(slot)) {
            return null;
        }
        Cell cell = keyspace.database(database).plan(name, slot);
        var added = new Link(name, ~cell.key()[0], cell);
        if (last == null) {
            current = added;
        } else {
            last.next = added;
        }
        last = added;
        return added;
    }

    public void addLoad(Runnable load) {
        loads = loads.isEmpty() ? new ArrayList<>() : loads;
        loads.add(load);
    }

    /** Makes its request wait for the data of later ones. */
    public void markPrecedesLoads() {
        precedesLoads = true;
    }

    /** Makes its request wait for the rank tree of a later one. */
    public void await(Division.Pending pending) {
        division = pending;
    }

    /**
     * Returns the build of a rank tree that the request must wait for. Returns null if there is
     * none, or if these keys were resolved in another keyspace.
     */
    public Division.@Nullable Pending division(Keyspace used) {
        return belongsTo(used) ? division : null;
    }

    public List<Runnable> takeLoads() {
        precedesLoads = false;
        List<Runnable> taken = loads;
        loads = List.of();
        return taken;
    }

    /** Returns whether some data that it waits for in a keyspace is known to be on disk. */
    public boolean isOnDisk(Keyspace used) {
        return belongsTo(used) && (precedesLoads || !loads.isEmpty());
    }

    /** Releases the cells, which refer to all of their round's data. */
    public void clear() {
        current = null;
        last = null;
        division = null;
        precedesLoads = false;
        loads = List.of();
    }

    boolean belongsTo(Keyspace used) {
        return keyspace.equals(used);
    }

    @SuppressWarnings("ReferenceEquality") // an equal name is resolved again
    @Nullable Cell find(byte[] name, long scope) {
        Link link = current;
        for (int i = 0; i < SOUGHT_LINKS && link != null; i++, link = link.next) {
            if (link.name == name && link.scope == scope) {
                current = link;
                return link.cell;
            }
        }
        return null;
    }
}
