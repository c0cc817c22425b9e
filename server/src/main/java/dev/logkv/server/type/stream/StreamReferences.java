package dev.logkv.server.type.stream;

import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies a {@link ReferencePolicy} to the groups of a stream, for one command. It loads its own
 * {@link StreamGroup} objects, so the caller must save any changed group before creating it, and
 * call {@link #save} when done. Not thread-safe.
 */
final class StreamReferences {

    /** The estimated heap size of a {@link StreamGroup} with a long name. */
    private static final int GROUP_BYTES = 1024;

    private final ReferencePolicy policy;
    private final List<StreamGroup> withPending = new ArrayList<>();
    private final Set<StreamGroup> changed = new LinkedHashSet<>();

    /** The id after which the policy keeps all entries, because a group has not read them. */
    private StreamId readByAll = StreamId.MAX;

    StreamReferences(StreamValue stream, ReferencePolicy policy) {
        this.policy = policy;
        if (policy != ReferencePolicy.KEEPREF) {
            StreamGroup.forEach(stream, this::add);
        }
    }

    /** Returns whether the policy keeps an entry and all later ones. */
    boolean keepsAllFrom(StreamId id) {
        return id.isAfter(readByAll);
    }

    /**
     * Returns the exclusive end of a range, starting at {@code from}, whose entries no group refers
     * to. They can be deleted without {@link #release}.
     */
    StreamId unreferencedEnd(StreamId from) {
        StreamId[] end = {readByAll};
        for (StreamGroup group : withPending) {
            group.pending()
                    .forEach(
                            from,
                            end[0],
                            false,
                            entry -> {
                                end[0] = entry.id();
                                return false;
                            });
        }
        return end[0];
    }

    /**
     * Prepares the deletion of an entry, which need not exist. Returns false if it must be kept.
     */
    boolean release(StreamId id) {
        if (keepsAllFrom(id)) {
            return false;
        }
        for (StreamGroup group : withPending) {
            Pending entry = group.pending().get(id);
            if (entry != null) {
                if (policy == ReferencePolicy.ACKED) {
                    return false;
                }
                group.pending().remove(entry);
                changed.add(group);
            }
        }
        return true;
    }

    void save() {
        changed.forEach(StreamGroup::save);
    }

    private void add(StreamGroup group) {
        if (policy == ReferencePolicy.ACKED && readByAll.isAfter(group.lastId())) {
            readByAll = group.lastId();
        }
        if (group.pending().count() > 0) {
            group.stream().item().keyspace().overlay().budget().reserve(GROUP_BYTES);
            withPending.add(group);
        }
    }
}
