package dev.logkv.engine.codec;

import java.lang.foreign.MemorySegment;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether what was read from a mapping is what the device has.
 *
 * <p>Where a page cannot be read, compiled code goes on with whatever was in the register, or in
 * the target of the copy. The JVM throws its {@link InternalError} later, at the next place where
 * it looks whether the thread should stop: that may be in the caller of the caller, when the value
 * was used already. {@link #settle} is such a place. Whoever read a mapping calls it before
 * anything follows from the bytes: before a value is returned, a part counts as verified, bytes
 * count as damaged, or a new file becomes part of the store.
 *
 * <p>Only single accesses and copies may touch a mapping at all. In {@code mismatch}, checksums and
 * compressors a page that cannot be read ends the JVM; a test reads the sources for those.
 */
public final class MappedReads {

    /** The least distance of two pages, in bytes. */
    private static final int PAGE_BYTES = 4 << 10;

    /**
     * How often the loop below turns. Volatile, so that the compiler cannot know: it leaves the
     * look at the thread's state out of loops whose end it knows. One turn is enough, the others
     * are there for compilers that take the first out of the loop.
     */
    private static volatile int turns = 3;

    /** Written so that no read is optimized away. */
    @SuppressWarnings("UnusedVariable") // to be written is all it is for
    private static volatile int touched;

    private MappedReads() {}

    /**
     * Returns if all reads of mappings by this thread have given what the device has, and all
     * stores had an effect. Takes less than a nanosecond beside other work.
     *
     * @throws InternalError if one has not, and nothing has said so yet; none of the same accesses
     *     comes later
     */
    public static void settle() {
        try {
            meetFault();
        } catch (InternalError e) {
            takeFault(); // there may be one for each access
            throw e;
        }
    }

    /** Has the JVM throw an error that it has not thrown yet. */
    private static void meetFault() {
        int turn = 0;
        while (turn < turns) {
            turn++;
        }
    }

    /**
     * Returns the fault that the JVM has not thrown yet, or null if there is none. For whoever
     * handles another failure, which may come from bytes that were never read.
     */
    public static @Nullable InternalError takeFault() {
        InternalError fault = null;
        while (true) {
            try {
                meetFault();
                return fault;
            } catch (InternalError e) {
                fault = e; // there may be one for each access
            }
        }
    }

    /** Returns whether an unreadable page caused a failure, or may have. Takes a pending fault. */
    public static boolean isFault(Throwable failure) {
        return takeFault() != null || failure instanceof InternalError;
    }

    /**
     * Returns what a function reads from a mapping.
     *
     * @throws InternalError if some of it could not be read, whatever the function made of that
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

    /** Returns a part of a mapping, all of whose pages could be read. */
    public static MemorySegment touched(MemorySegment bytes, long offset, int length) {
        touch(bytes, offset, length);
        return bytes.asSlice(offset, length);
    }

    /**
     * Reads a byte of each page of a part of a mapping, for somebody who will read it later.
     *
     * @throws InternalError if one cannot be read
     */
    public static void touch(MemorySegment bytes, long offset, long length) {
        if (length > 0) {
            int sum = bytes.get(Layouts.U8, offset + length - 1);
            for (long at = 0; at < length; at += PAGE_BYTES) {
                sum += bytes.get(Layouts.U8, offset + at);
            }
            if (sum == Integer.MIN_VALUE) { // never
                touched = sum;
            }
            settle();
        }
    }
}
