package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A position in the entries of a {@link Range}. It visits each key once and shows the entries as
 * they were when the scan began.
 *
 * <p>A new cursor stands before the first entry. It is not thread-safe, but may be handed from
 * thread to thread, and closed by any. Once {@link #next} overlaps with a call on another thread,
 * the cursor throws {@link IllegalStateException}. It must be closed. Every method but {@link
 * #close} throws {@link IllegalStateException} after the cursor or the store was closed. The
 * methods that return a key or a value also throw it if the last call of {@link #next} did not
 * return true.
 *
 * <p>{@link #key} and {@link #value} return copies, which can be used without limits. {@link
 * #keySegment} and {@link #valueSegment} return memory that may belong to a mapped file, and a
 * failing device can make such memory unreadable at any time:
 *
 * <ul>
 *   <li>Read a segment only with its {@code get} methods or by copying it, for example with {@code
 *       toArray}. Copy the bytes first for anything else, such as {@code mismatch}, or a checksum
 *       or a compressor that works on {@code asByteBuffer()}. If the device fails during such a
 *       call, the JVM may crash.
 *   <li>All pages of a segment have been read when it is returned. The operating system may have to
 *       read one again later. If the device fails then, the bytes are wrong, and shortly afterwards
 *       the JVM throws an {@link InternalError} in the thread that used them.
 * </ul>
 *
 * <p>Every method that reads throws {@link LogKVException.Io} if the device fails. After {@link
 * #next} has thrown anything, the cursor cannot move any more; open a new one.
 */
public interface Cursor extends AutoCloseable {

    /** Moves to the next entry. Returns false if there is none. */
    boolean next();

    /** Returns a copy of the key. */
    byte[] key();

    /** Returns a copy of the value. */
    byte[] value();

    /** Returns when the entry expires, or null if it does not. */
    default @Nullable Instant expiry() {
        throw new UnsupportedOperationException("expiry");
    }

    /**
     * Returns the key without a copy, as a read-only segment. It is valid until the next move or
     * close; see above for its limits.
     */
    MemorySegment keySegment();

    /**
     * Returns the value without a copy, as a read-only segment. It is valid until the next move or
     * close; see above for its limits.
     */
    MemorySegment valueSegment();

    /** Releases the files and memory that this cursor keeps. Closing twice does nothing. */
    @Override
    void close();
}
