package dev.logkv.testkit;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * An open store with a simulated scheduler and clock, usually on a simulated file system.
 *
 * @param db the store
 * @param scheduler runs its background work on the thread that opened it
 * @param clock its wall clock
 */
public record SimulatedStore(LogKV db, SimulatedScheduler scheduler, VirtualClock clock) {

    /** The store's path in every simulated file system. */
    public static final Path PATH = Path.of("/store");

    /** Opens the store, creating it if necessary. */
    public static SimulatedStore open(
            SimulatedFileSystem fs, Options options, long seed, VirtualClock clock) {
        return open(fs, options, TreeShape.of(options.tableBytes()), seed, clock);
    }

    /** Opens the store with a custom LSM tree shape. */
    public static SimulatedStore open(
            SimulatedFileSystem fs,
            Options options,
            TreeShape shape,
            long seed,
            VirtualClock clock) {
        return open(fs, options, shape, seed, clock, Arena::allocate);
    }

    /** Opens the store with a custom allocator for its index memory. */
    public static SimulatedStore open(
            SimulatedFileSystem fs,
            Options options,
            TreeShape shape,
            long seed,
            VirtualClock clock,
            MemoryAllocator memory) {
        return open(fs, PATH, options, shape, seed, clock, memory);
    }

    /** Opens the store at the given location. The seed determines the order of background work. */
    public static SimulatedStore open(
            StoreLocation location,
            Options options,
            TreeShape shape,
            long seed,
            VirtualClock clock,
            MemoryAllocator memory) {
        return open(location.fileSystem(), location.path(), options, shape, seed, clock, memory);
    }

    /** Opens a store in any directory. */
    public static SimulatedStore open(
            FileSystem fs,
            Path path,
            Options options,
            TreeShape shape,
            long seed,
            VirtualClock clock,
            MemoryAllocator memory) {
        SimulatedScheduler scheduler = new SimulatedScheduler(seed, clock);
        Environment environment = environment(fs, scheduler, seed, clock, memory);
        return new SimulatedStore(
                StoreOpener.open(environment, path, options, shape), scheduler, clock);
    }

    /** Opens the store read-only, whether or not a writer has it open. */
    public static SimulatedStore openReadOnly(
            StoreLocation location, Options options, long seed, VirtualClock clock) {
        SimulatedScheduler scheduler = new SimulatedScheduler(seed, clock);
        Environment environment =
                environment(location.fileSystem(), scheduler, seed, clock, Arena::allocate);
        return new SimulatedStore(
                StoreOpener.openReadOnly(environment, location.path(), options), scheduler, clock);
    }

    private static Environment environment(
            FileSystem fs,
            SimulatedScheduler scheduler,
            long seed,
            VirtualClock clock,
            MemoryAllocator memory) {
        if (fs instanceof SimulatedFileSystem simulated) {
            simulated.useOneThread();
        }
        return new Environment(
                fs, scheduler, clock, new SplittableRandom(seed), new OneThreadMemory(memory));
    }

    /** Wraps an allocator so that it uses confined arenas. */
    private record OneThreadMemory(MemoryAllocator allocator) implements MemoryAllocator {

        @Override
        public MemorySegment allocate(Arena arena, long bytes, long alignment) {
            return allocator.allocate(arena, bytes, alignment);
        }

        @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
        @Override
        public Arena newArena() {
            return Arena.ofConfined();
        }
    }
}
