package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.key;

import dev.logkv.LogKV;
import dev.logkv.Transaction;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineSnapshot;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The store of one run of a shape. Closing it closes the snapshots and transactions of the run, and
 * then the engine. Not thread-safe.
 */
public final class Fixture implements AutoCloseable {

    /** The length of the longest key of any shape. */
    public static final int KEY_BYTES_MAX = RecentWriteShapes.PREFIX_BYTES + Entries.KEY_BYTES;

    /** The length of the longest value of any shape. */
    public static final int VALUE_BYTES = 100;

    private final Engine engine;
    private final InstantSource clock;
    private final int steps;
    private final List<Runnable> closers = new ArrayList<>();

    /**
     * @param engine an empty store
     * @param clock the clock by which the store expires entries
     * @param steps how many steps the run has, unless it is stopped early
     */
    public Fixture(Engine engine, InstantSource clock, int steps) {
        this.engine = engine;
        this.clock = clock;
        this.steps = steps;
    }

    Engine engine() {
        return engine;
    }

    LogKV logkv() {
        return engine.logkv();
    }

    InstantSource clock() {
        return clock;
    }

    int steps() {
        return steps;
    }

    void put(long prefix, long id) {
        engine.put(key(prefix, id), Entries.VALUE);
    }

    /** Puts the ids from 0 up to a count under a prefix. */
    void fill(long prefix, int count) {
        for (int id = 0; id < count; id++) {
            put(prefix, id);
        }
    }

    void deletePrefix(long prefix) {
        engine.deleteRange(key(prefix, 0), key(prefix + 1, 0));
    }

    /** Reads up to {@code limit} entries of a prefix, and returns the last key that it read. */
    byte @Nullable [] read(long prefix, boolean reversed, int limit) {
        return engine.readRange(key(prefix, 0), key(prefix + 1, 0), reversed, limit);
    }

    byte @Nullable [] first(long prefix) {
        return read(prefix, false, 1);
    }

    byte @Nullable [] last(long prefix) {
        return read(prefix, true, 1);
    }

    /** Takes a snapshot that stays open until the run ends. */
    EngineSnapshot snapshot() {
        EngineSnapshot snapshot = engine.snapshot();
        closers.add(snapshot::close);
        return snapshot;
    }

    /** Begins a transaction that is closed when the run ends. */
    Transaction begin() {
        Transaction transaction = logkv().begin();
        closers.add(transaction::close);
        return transaction;
    }

    @Override
    public void close() {
        try (engine) {
            closers.forEach(Runnable::run);
        }
    }
}
