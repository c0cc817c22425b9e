package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects I/O errors on memory-mapped files before the bytes that were read are used.
 *
 * <p>When a mapped page cannot be read, compiled code continues with whatever was in the register
 * or in the copy's destination. The JVM throws {@link InternalError} asynchronously, at the
 * thread's next safepoint poll. That may be several frames up, after the value has been used.
 * {@link #settle} forces such a poll. Code that reads a mapping must call it before acting on the
 * bytes: before it returns a value, marks data as verified or corrupt, or adds a new file to the
 * store.
 *
 * <p>Mappings may only be accessed by single loads and stores and by copies. An unreadable page in
 * {@code mismatch}, a checksum or a compressor crashes the JVM; a test scans the sources for such
 * calls.
 */
public final class MappedReads {

    /** The smallest page size, in bytes. */
    private static final int PAGE_BYTES = 4 << 10;

    /**
     * The iteration count of {@link #meetFault}. Volatile, because the JIT compiler omits the
     * safepoint poll from loops with a known bound. One iteration is enough; the others guard
     * against loop peeling.
     */
    private static volatile int iterations = 3;

    /** Written so that no read is optimized away. */
    @SuppressWarnings("UnusedVariable") // write-only by design
    private static volatile int touched;

    private MappedReads() {}

    /**
     * Checks that all earlier loads and stores of this thread through mappings succeeded. The cost
     * is negligible.
     *
     * @throws InternalError if an access failed and has not been reported yet; no further error is
     *     thrown later for the same accesses
     */
    public static void settle() {
        try {
            meetFault();
        } catch (InternalError e) {
            takeFault(); // each failed access may have its own pending error
            throw e;
        }
    }

    /** Runs a safepoint poll, at which the JVM throws any pending error. */
    private static void meetFault() {
        int iteration = 0;
        while (iteration < iterations) {
            iteration++;
        }
    }

    /**
     * Clears and returns the pending fault, or returns null if there is none. Call it when handling
     * another failure, which may have been caused by the garbage from a failed read.
     */
    public static @Nullable InternalError takeFault() {
        InternalError fault = null;
        while (true) {
            try {
                meetFault();
                return fault;
            } catch (InternalError e) {
                fault = e; // each failed access may have its own pending error
            }
        }
    }

    /**
     * Returns whether a failure may have been caused by an unreadable page. Clears any pending
     * fault.
     */
    public static boolean isFault(Throwable failure) {
        return takeFault() != null || failure instanceof InternalError;
    }

    /**
     * Runs a function that reads a mapping, and returns its result.
     *
     * @throws InternalError if a read failed, regardless of what the function returned or threw
     */
    public static <T> T settled(Supplier<T> reader) {
        try {
            T result = reader.get();
            settle();
            return result;
        } catch (RuntimeException | Error failure) {
            InternalError fault = takeFault();
            if (fault != null) {
                throw fault;
            }
            throw failure;
        }
    }

    /** Returns a slice of a mapping after checking that all its pages are readable. */
    public static MemorySegment touched(MemorySegment bytes, long offset, int length) {
        touch(bytes, offset, length);
        return bytes.asSlice(offset, length);
    }

    /**
     * Reads one byte of each page in a range, to detect I/O errors before other code reads it.
     *
     * @throws InternalError if a page cannot be read
     */
    public static void touch(MemorySegment bytes, long offset, long length) {
        if (length > 0) {
            int sum = Segments.u8(bytes, offset + length - 1);
            for (long at = 0; at < length; at += PAGE_BYTES) {
                sum += Segments.u8(bytes, offset + at);
            }
            if (sum == Integer.MIN_VALUE) { // never true; keeps the reads from being optimized away
                touched = sum;
            }
            settle();
        }
    }
}
