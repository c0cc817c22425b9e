package dev.logkv.zstd;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictDecompress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A decompression context that keeps its last dictionary. Attaching a dictionary takes a native
 * call, and writes a count that all threads share. Not thread-safe.
 */
final class Decompression implements AutoCloseable {

    /** A dictionary that is freed when its owner and all contexts have let it go. Thread-safe. */
    static final class Tables {
        private final ZstdDictDecompress tables;
        private final AtomicInteger users = new AtomicInteger(1);
        private volatile boolean isRetired;

        Tables(ZstdDictDecompress tables) {
            this.tables = tables;
        }

        /** Drops the owner's reference. No further call may use this dictionary. */
        void retire() {
            isRetired = true;
            release();
        }

        boolean isRetired() {
            return isRetired;
        }

        private void release() {
            if (users.decrementAndGet() == 0) {
                tables.close();
            }
        }
    }

    private final ZstdDecompressCtx context = Frames.newDecompressionContext();

    /** Volatile, because the pool's other threads look for a retired one. */
    private volatile @Nullable Tables attached;

    /** Decompresses a frame, and returns its length. */
    int run(byte[] source, int sourceBytes, byte[] target, int targetBytes, @Nullable Tables with) {
        if (with != attached) {
            attach(with);
        }
        return context.decompressByteArray(target, 0, targetBytes, source, 0, sourceBytes);
    }

    boolean hasRetiredDictionary() {
        Tables present = attached;
        return present != null && present.isRetired();
    }

    /** Replaces the dictionary. */
    void attach(@Nullable Tables next) {
        if (next == null) {
            context.loadDict((byte[]) null);
        } else {
            context.loadDict(next.tables);
            next.users.incrementAndGet();
        }
        replace(next);
    }

    @Override
    public void close() {
        context.close();
        replace(null);
    }

    private void replace(@Nullable Tables next) {
        Tables previous = attached;
        attached = next;
        if (previous != null) {
            previous.release();
        }
    }
}
