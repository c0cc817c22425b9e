package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A seekable, bidirectional iterator over the entries of a {@link Range}. It sees the entries as
 * they were when it was opened, however it moves.
 *
 * <p>A new cursor is positioned before the first entry. Each <i>move</i>, which is a step or a
 * seek, returns whether the cursor is at an entry. A move that finds none leaves the cursor after
 * the last entry or before the first, from where it can step back in, or seek.
 *
 * <pre>{@code
 * for (boolean found = cursor.seek(key); found; found = cursor.previous()) { ... }
 * }</pre>
 *
 * <p>"First", "next" and "after" refer to the direction of the range, so a {@linkplain
 * Range#reversed reversed} range mirrors every move. No move leaves the entries that the range's
 * bounds and {@linkplain Range#limit(long) limit} select. With a limit, the first move other than
 * {@link #next} reads on to the last of those entries, so omit a large limit if you seek.
 *
 * <p>A cursor must be closed. Every method except {@link #close} throws {@link
 * IllegalStateException} once the cursor or the store is closed. The methods that return a key or a
 * value also throw it unless the last move returned true.
 *
 * <p>A cursor is not thread-safe, but can be handed from one thread to another, and any thread can
 * close it. Once a move has overlapped with a call on another thread, the cursor throws {@link
 * IllegalStateException}.
 *
 * <p>{@link #key} and {@link #value} return copies, which can be used without restriction. {@link
 * #keySegment} and {@link #valueSegment} may return slices of a memory-mapped file, which a disk
 * failure can make unreadable at any time:
 *
 * <ul>
 *   <li>Access such a memory segment only with its {@code get} methods or by copying it, for
 *       example with {@code toArray}. For anything else, such as {@code mismatch}, or a checksum or
 *       a compressor that works on {@code asByteBuffer()}, copy the bytes first. A disk failure
 *       during such a call can crash the JVM.
 *   <li>All its pages have been read when it is returned, but the operating system may evict a page
 *       and read it again. If that read fails, the bytes are wrong, and shortly afterwards the JVM
 *       throws an {@link InternalError} in the thread that accessed them.
 * </ul>
 *
 * <p>They may also return heap segments, as they do for compressed tables. Those have no native
 * address.
 *
 * <p>Every method that reads throws {@link LogKVException.Io} on a disk failure. Once a move has
 * failed, the cursor cannot move again; open a new one.
 */
public interface Cursor extends AutoCloseable {

    /** Advances to the next entry. Returns false if there is none. */
    boolean next();

    /**
     * Steps back to the previous entry. Returns false if there is none. A change of direction costs
     * as much as a seek.
     */
    boolean previous();

    /**
     * Moves to the first entry at or after a key. A seek a short way ahead is the fastest.
     *
     * @param key any key, which need not exist or be within the range
     * @return false if there is no such entry; the cursor is then after the last one
     */
    boolean seek(byte[] key);

    /**
     * Moves to the last entry at or before a key.
     *
     * @param key any key, which need not exist or be within the range
     * @return false if there is no such entry; the cursor is then before the first one
     */
    boolean seekForPrevious(byte[] key);

    /** Moves to the first entry. Returns false if the range has none. */
    boolean seekToFirst();

    /** Moves to the last entry. Returns false if the range has none. */
    boolean seekToLast();

    /** Returns a copy of the current key. */
    byte[] key();

    /** Returns a copy of the current value. */
    byte[] value();

    /** Returns when the current entry expires, or null if it does not. */
    @Nullable Instant expiry();

    /**
     * Returns the current key as a read-only memory segment, without copying it. It is valid until
     * the cursor moves or is closed. See the {@linkplain Cursor class description} for
     * restrictions.
     */
    MemorySegment keySegment();

    /**
     * Returns the current value as a read-only memory segment, without copying it. It is valid
     * until the cursor moves or is closed. See the {@linkplain Cursor class description} for
     * restrictions.
     */
    MemorySegment valueSegment();

    /**
     * Releases the files and memory that this cursor pins. Closing a closed cursor has no effect.
     */
    @Override
    void close();
}
