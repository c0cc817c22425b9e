package dev.logkv.engine.log.retention;

import dev.logkv.engine.base.fs.Directory;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Carries the names of feeds into a checkpoint, a restored store or a repaired store, where they
 * are marked as lost. Without the name, a consumer would start as a new one and skip changes.
 *
 * <p>No feed can resume in the new store, even if the log after its position was copied: the
 * consumer may since have applied changes of the original that the new store never had. Engine
 * threads only.
 */
public final class LostFeeds {

    /** The name prefix of a feed's hold. On disk: never change. */
    public static final String PREFIX = "feed ";

    /**
     * A wildcard name that marks every feed as lost, used if the original store's feeds are
     * unknown. No real feed has this name.
     */
    public static final String ANY = "";

    private LostFeeds() {}

    /** Returns the sorted names of a store's feeds, including lost ones and {@link #ANY}. */
    public static List<String> namesIn(Directory store) throws IOException {
        return new Holds(store)
                .names().stream()
                        .filter(name -> name.startsWith(PREFIX))
                        .map(name -> name.substring(PREFIX.length()))
                        .toList();
    }

    /**
     * Marks feeds as lost in a new store. Call it before the manifest is written. Durable when this
     * returns.
     */
    public static void mark(
            Directory target, UUID storeId, Collection<String> names, long nowMillis)
            throws IOException {
        Holds holds = new Holds(target);
        for (String name : new TreeSet<>(names)) {
            holds.put(Hold.marker(PREFIX + name, storeId, nowMillis));
        }
    }
}
