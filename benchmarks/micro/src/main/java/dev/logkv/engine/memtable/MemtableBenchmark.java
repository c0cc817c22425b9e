package dev.logkv.engine.memtable;

import dev.logkv.benchmarks.micro.Entries;
import dev.logkv.benchmarks.micro.Misses;
import dev.logkv.engine.base.encoding.KeyHash;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures inserts and lookups in the memtable of a full segment. The floors are one random store,
 * one cache miss for a hash slot, and three misses for the slot, its entry and the key in the log.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(value = 1, jvmArgs = "-Xmx1g")
public class MemtableBenchmark {

    private static final int ENTRIES = 450_000;
    private static final long SEED = 42;

    private Entries entries;
    private Memtable probed;
    private Misses misses;
    private long step;

    /** Fills the memtable that is probed. */
    @Setup
    public void setUp() {
        entries = new Entries(ENTRIES, true);
        probed = memtable();
        insertAll(probed);
        misses = new Misses(64 << 20);
    }

    /** Frees all memory. */
    @TearDown
    public void tearDown() {
        probed.close();
        misses.close();
        entries.close();
    }

    private Memtable memtable() {
        return new Memtable(new MemtableMemory(ENTRIES), entries.bytes(), 1, SEED);
    }

    private void insertAll(Memtable memtable) {
        for (int i = 0; i < ENTRIES; i++) {
            memtable.index(entries.offset(i), entries.end(i));
        }
    }

    /** Fills an empty memtable, including allocating and freeing its memory. */
    @Benchmark
    @OperationsPerInvocation(ENTRIES)
    public long insert() {
        Memtable filled = memtable();
        insertAll(filled);
        long bytes = filled.memoryBytes();
        filled.close();
        return bytes;
    }

    /** Floor of an insert: one store to a random address. */
    @Benchmark
    public long floorStore() {
        misses.store(step++);
        return step;
    }

    /** Looks up an existing key. */
    @Benchmark
    public long probePresent() {
        byte[] key = Entries.key(Math.unsignedMultiplyHigh(Misses.mix(step++), ENTRIES));
        return probed.findSequence(KeyHash.of(SEED, 0, key), 0, key, Long.MAX_VALUE);
    }

    /** Looks up an absent key. */
    @Benchmark
    public long probeAbsent() {
        byte[] key = Entries.key(ENTRIES + step++);
        return probed.findSequence(KeyHash.of(SEED, 0, key), 0, key, Long.MAX_VALUE);
    }

    /** Floor of an absent key: one miss. */
    @Benchmark
    public long floorOneMiss() {
        return misses.step();
    }

    /** Floor of a present key: slot, entry and log. */
    @Benchmark
    public long floorThreeMisses() {
        misses.step();
        misses.step();
        return misses.step();
    }
}
