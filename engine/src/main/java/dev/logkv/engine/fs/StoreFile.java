package dev.logkv.engine.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * An open file: written at offsets, mapped, forced. Writes and stores into a mapping of the same
 * file see each other at once.
 *
 * <p>Safe for use by several threads. Engine threads only, like {@link Directory}; a mapping may be
 * used by any thread.
 */
public interface StoreFile extends AutoCloseable {

    /**
     * A long file is best written in calls of so many bytes, each from a multiple of that on. Linux
     * keeps what comes that way in huge pages where the file system can, and maps it with them:
     * whoever stores to the mapping, or reads from it, meets few page faults then.
     */
    int CALL_BYTES = 2 << 20;

    /** Name it was opened or created with. */
    String name();

    /**
     * Returns whether the name that this file was opened with still refers to it: false once the
     * file or its directory was deleted, renamed or replaced. The file must be open.
     */
    boolean isCurrent() throws IOException;

    /** Returns the length in bytes. */
    long size() throws IOException;

    /**
     * Writes zeros from an offset up to another, and grows the file if it is shorter: its space is
     * really reserved on the device then, forced or not, so later writes and mapped stores in it
     * cannot run out of space, unless the file system copies on write: that wants new space for
     * every page that is written again.
     *
     * @param from at most the length of the file
     * @param to the end, exclusive
     * @throws IOException if the device is full; the length may be anything in between
     */
    void allocate(long from, long to) throws IOException;

    /**
     * Writes zeros to a part of the file that others are about to store to through a mapping. Like
     * these stores this is not kept from anything: it never waits for more than these pages.
     */
    default void clear(long from, long to) throws IOException {
        allocate(from, to);
    }

    /**
     * Grows the file with zeros to a length. Nothing is reserved on the device for them.
     *
     * @param bytes the new length, at least the present one
     */
    void extend(long bytes) throws IOException;

    /** Writes all bytes at an offset; the file grows as needed. */
    void write(long offset, MemorySegment bytes) throws IOException;

    /**
     * Reads at an offset until the target is full or the file ends.
     *
     * @return how many bytes were read
     */
    long read(long offset, MemorySegment target) throws IOException;

    /**
     * Makes what was written by calls durable, and the length, by whomever and before this call.
     * What was stored through a mapping is not part of it: only some systems force that too. After
     * it has failed once nothing in this file can be relied on, whatever a later call returns.
     */
    void force() throws IOException;

    /**
     * Returns whether {@link #force()} also makes durable what others have stored through mappings,
     * other processes included.
     */
    boolean forcesStores();

    /**
     * As {@link #force()}, and also makes durable what was stored in a part of a mapping of this
     * file, by whomever. Other threads go on storing meanwhile.
     *
     * @param stored all of the mapping that has changed since it was last forced, or more
     */
    void force(MemorySegment stored) throws IOException;

    /**
     * Makes the first bytes of a writable mapping of this file durable, to the end of their page.
     * Otherwise like {@link #force}, but what follows these bytes need not be written. It may be
     * large and not needed any more.
     */
    void forceFirst(MemorySegment mapping, long bytes) throws IOException;

    /**
     * Maps the first bytes of the file. The mapping lives as long as the arena and does not need
     * this file to stay open. An access that the device cannot serve throws {@link InternalError}.
     *
     * @param bytes at most the present length
     * @param writable whether stores are allowed
     */
    MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException;

    /**
     * Lets the memory of a process not count a mapping of this file that nobody touches for now.
     * Its pages come back when somebody does.
     */
    default void unload(MemorySegment mapping) {}

    /** Closes the file, but no mapping of it. Closing twice does nothing. */
    @Override
    void close() throws IOException;
}
