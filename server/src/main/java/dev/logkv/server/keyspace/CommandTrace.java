package dev.logkv.server.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Keyspace} that lasts for one run of a command: its random source, its events
 * and its hits and misses. Undoing the command drops this object. Not thread-safe.
 */
public final class CommandTrace {
    private final long seed;
    private final boolean countsLookups;
    private final boolean marksUses;
    private @Nullable List<KeyEvent> events;
    private @Nullable RandomGenerator random;
    private long hits;
    private long misses;

    /** Creates a trace for the server's own work, which counts in no statistics. */
    public CommandTrace(long seed) {
        this(seed, false, false);
    }

    /**
     * Creates a trace.
     *
     * @param seed the same in each attempt, so that the command makes the same random choices
     * @param countsLookups whether lookups count as hits and misses, as for a read-only command
     * @param marksUses whether reading or changing a key's value counts as a use for LRU eviction
     */
    public CommandTrace(long seed, boolean countsLookups, boolean marksUses) {
        this.seed = seed;
        this.countsLookups = countsLookups;
        this.marksUses = marksUses;
    }

    /** Returns the modifiable list of the events so far, in order. It is created on first use. */
    public List<KeyEvent> events() {
        if (events == null) {
            events = new ArrayList<>();
        }
        return events;
    }

    public boolean hasEvents() {
        return events != null && !events.isEmpty();
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    /** Appends the trace of a nested command that has ended. */
    public void add(CommandTrace nested) {
        if (nested.hasEvents()) {
            events().addAll(nested.events());
        }
        hits += nested.hits;
        misses += nested.misses;
    }

    RandomGenerator random() {
        if (random == null) {
            random = new SplittableRandom(seed);
        }
        return random;
    }

    boolean marksUses() {
        return marksUses;
    }

    void lookedUp(Item item) {
        if (countsLookups && item.exists()) {
            hits++;
        } else if (countsLookups) {
            misses++;
            item.notify('m', "keymiss");
        }
    }
}
