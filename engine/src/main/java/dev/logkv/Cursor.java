package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the entries of a {@link Range}. It visits each key once, and sees the entries as
 * they were when the scan began.
 *
 * <p>A new cursor is positioned before the first entry. It must be closed. Every method except
 * {@link #close} throws {@link IllegalStateException} once the cursor or the store is closed. The
 * methods that return a key or a value also throw it unless the last call of {@link #next} returned
 * true.
 *
 * <p>A cursor is not thread-safe, but can be handed from one thread to another, and any thread can
 * close it. Once {@link #next} has overlapped with a call on another thread, the cursor throws
 * {@link IllegalStateException}.
 *
 * <p>On Java 21, only callers of the methods that return a {@link MemorySegment} need {@code
 * --enable-preview}.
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
 * <p>Every method that reads throws {@link LogKVException.Io} on a disk failure. Once {@link #next}
 * has thrown any exception, the cursor cannot advance; open a new one.
 */
public interface Cursor extends AutoCloseable {

    /** Advances to the next entry. Returns false if there is none. */
    boolean next();

    /** Returns a copy of the current key. */
    byte[] key();

    /** Returns a copy of the current value. */
    byte[] value();

    /** Returns when the current entry expires, or null if it does not. */
    default @Nullable Instant expiry() {
        throw new UnsupportedOperationException("expiry");
    }

    /**
     * Returns the current key as a read-only memory segment, without copying it. It is valid until
     * the cursor advances or is closed. See the {@linkplain Cursor class description} for
     * restrictions.
     */
    MemorySegment keySegment();

    /**
     * Returns the current value as a read-only memory segment, without copying it. It is valid
     * until the cursor advances or is closed. See the {@linkplain Cursor class description} for
     * restrictions.
     */
    MemorySegment valueSegment();

    /**
     * Releases the files and memory that this cursor pins. Closing a closed cursor has no effect.
     */
    @Override
    void close();
}
