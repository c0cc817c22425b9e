package dev.logkv.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.util.function.Supplier;

/**
 * Turns the library's reports of a failed allocation into {@link OutOfMemoryError}s. The engine
 * would take an exception for a sign of corruption.
 */
final class Allocations {

    private Allocations() {}

    /** Runs a constructor of a native object, which throws an exception if it gets no memory. */
    static <T> T run(Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (IllegalStateException e) {
            throw outOfMemory(e);
        }
    }

    /** Returns the failure of a call, unless it was a failed allocation. */
    static ZstdException unlessOutOfMemory(ZstdException failure) {
        if (Math.abs(failure.getErrorCode()) == Zstd.errMemoryAllocation()) {
            throw outOfMemory(failure);
        }
        return failure;
    }

    private static OutOfMemoryError outOfMemory(RuntimeException cause) {
        OutOfMemoryError error = new OutOfMemoryError("no native memory for Zstandard");
        error.initCause(cause);
        return error;
    }
}
