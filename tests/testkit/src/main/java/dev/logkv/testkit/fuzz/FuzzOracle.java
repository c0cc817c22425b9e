package dev.logkv.testkit.fuzz;

import com.sun.management.ThreadMXBean;
import dev.logkv.LogKVException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/**
 * Checks the contract of every parser: it either accepts the input or rejects it with a documented
 * exception, and it allocates memory only in proportion to the input. Any other exception is a bug.
 */
public final class FuzzOracle {

    /** A call to a parser. */
    @FunctionalInterface
    public interface Attempt {
        void run() throws IOException;
    }

    /** The total bytes that a parser may allocate per input byte. */
    private static final long BYTES_FOR_EACH = 256;

    /**
     * A fixed allowance for buffers, messages and simulated files. It is raised under Jazzer, which
     * instruments classes on the thread that loads them.
     */
    private static final long BYTES_BESIDES = JazzerRun.isThisJvm() ? 1 << 30 : 8 << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private FuzzOracle() {}

    /**
     * Runs a parser on an input.
     *
     * @param inputBytes the length of the input
     * @return whether the parser accepted the input
     * @throws AssertionError if the parser allocated too much memory
     */
    public static boolean reads(int inputBytes, Attempt attempt) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        boolean read = isRead(attempt);
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (allocated > BYTES_BESIDES + BYTES_FOR_EACH * inputBytes) {
            throw new AssertionError(
                    String.format(
                            Locale.ROOT,
                            "an input of %,d bytes made its parser allocate %,d",
                            inputBytes,
                            allocated));
        }
        return read;
    }

    private static boolean isRead(Attempt attempt) {
        try {
            attempt.run();
            return true;
        } catch (LogKVException.Corruption
                | LogKVException.UnsupportedFormat
                | IOException
                | UncheckedIOException refused) {
            return false;
        }
    }

    /** Asserts a property of an accepted input. */
    public static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }
}
