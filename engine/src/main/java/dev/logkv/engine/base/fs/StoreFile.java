package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * An open file with positional reads and writes, mmap and fsync. Write calls and mappings of the
 * same file are coherent: each sees the other's changes immediately.
 *
 * <p>Thread-safe, but for engine threads only, like {@link Directory}. A mapping may be used by any
 * thread.
 */
public interface StoreFile extends AutoCloseable {

    /**
     * The preferred size and alignment of writes to a large file. Linux caches such writes in huge
     * pages if the file system supports that, and maps them as such, so accesses through a mapping
     * cause few page faults.
     */
    int CALL_BYTES = 2 << 20;

    /**
     * The size of the writes with which {@link #allocate} zeros a file. Linux caches each write in
     * one folio (a group of pages), and writes the whole folio back once a single byte has changed
     * through a mapping. The size is a compromise: larger folios would cause more write-back, and
     * smaller folios would need more page faults and system calls.
     */
    int FOLIO_BYTES = 64 << 10;

    /** Returns the name that the file was opened or created with. */
    String name();

    /**
     * Returns whether the name that this file was opened with still refers to it: false once the
     * file or its directory was deleted, renamed or replaced. The file must be open.
     */
    boolean isCurrent() throws IOException;

    /** Returns the length in bytes. */
    long size() throws IOException;

    /**
     * Writes zeros to a range, growing the file if necessary. This reserves disk space even without
     * an fsync, so later writes to the range, including mmap writes, cannot run out of space. The
     * exception is a copy-on-write file system, which needs new space for every rewritten page.
     *
     * @param from at most the length of the file
     * @param to the end, exclusive
     * @throws IOException if the disk is full; the file may have grown partway
     */
    void allocate(long from, long to) throws IOException;

    /**
     * Zeros a range that another thread is about to write through a mapping. Like those writes,
     * this skips the directory lock check, so it waits for nothing but these pages.
     */
    default void clear(long from, long to) throws IOException {
        allocate(from, to);
    }

    /**
     * Extends the file with zeros, without reserving disk space for them.
     *
     * @param bytes the new length, at least the current one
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
     * Fsyncs the file's length and all earlier write calls, from any thread or process. Only some
     * systems include mmap writes, see {@link #fsyncCoversMappings}. After one failure nothing in
     * the file can be relied on, even if a later call succeeds.
     */
    void fsync() throws IOException;

    /**
     * Returns whether {@link #fsync()} also makes mmap writes durable, including those of other
     * processes.
     */
    boolean fsyncCoversMappings();

    /**
     * Like {@link #fsync()}, but also makes durable all mmap writes to the given part of a mapping
     * of this file. Other threads may keep writing concurrently.
     *
     * @param stored must cover every part of the mapping that has changed since its last sync
     */
    void fsync(MemorySegment stored) throws IOException;

    /**
     * Makes the first bytes of a writable mapping of this file durable, rounded up to a page.
     * Unlike {@link #fsync}, this need not write the rest, which may be large and obsolete.
     */
    void fsyncFirst(MemorySegment mapping, long bytes) throws IOException;

    /**
     * Maps the first bytes of the file. The mapping lives as long as the arena, even if this file
     * is closed. An I/O error during an access throws {@link InternalError}.
     *
     * @param bytes at most the current length
     * @param writable whether the mapping may be written to
     */
    MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException;

    /**
     * Removes the pages of an idle mapping of this file from the process's resident set. They are
     * mapped again on access.
     */
    default void unload(MemorySegment mapping) {}

    /** Closes the file; its mappings stay valid. Idempotent. */
    @Override
    void close() throws IOException;
}
