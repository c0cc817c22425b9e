package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Positional reads with {@code O_DIRECT}, which read whole pages into an aligned buffer. */
final class DirectReader implements PositionalReader {
    private static final int PAGE_BYTES = 4 << 10;

    /**
     * The size of a read buffer, which fits a table block of the default size at any offset. A
     * longer read takes several calls.
     */
    private static final int BUFFER_BYTES = 6 * PAGE_BYTES;

    /**
     * The open option for {@code O_DIRECT}, or null if the runtime lacks it. It is looked up by
     * reflection, because javac warns about any use of its package.
     */
    private static final @Nullable OpenOption DIRECT = findOption();

    /** The buffers of all readers, created on demand. Their number limits the reads in flight. */
    private static final AtomicReferenceArray<@Nullable ByteBuffer> BUFFERS =
            new AtomicReferenceArray<>(128);

    /** The placeholder in a slot of {@link #BUFFERS} whose buffer is in use. */
    private static final ByteBuffer TAKEN = ByteBuffer.allocate(0);

    private final DiskReader file;

    private DirectReader(DiskReader file) {
        this.file = file;
    }

    /**
     * Opens a file for direct reads. Falls back to reads through the page cache if the runtime or
     * the file system does not support direct I/O, and on other systems than Linux. On macOS, the
     * channel would accept the option and ignore it.
     */
    static PositionalReader open(Path path) throws IOException {
        try {
            if (DIRECT != null && DiskFile.IS_LINUX) {
                return new DirectReader(new DiskReader(path, DIRECT));
            }
        } catch (IOException | UnsupportedOperationException ignored) {
            // Fall back to an ordinary open, which reports any error unrelated to direct I/O.
        }
        return new DiskReader(path);
    }

    private static @Nullable OpenOption findOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) options.getField("DIRECT").get(null);
        } catch (ReflectiveOperationException ignored) {
            return null;
        }
    }

    @Override
    public boolean read(long offset, byte[] target) throws IOException {
        long first = Thread.currentThread().threadId();
        for (int i = 0; i < BUFFERS.length(); i++) {
            int slot = (int) ((first + i) % BUFFERS.length());
            ByteBuffer buffer = BUFFERS.getAndSet(slot, TAKEN);
            if (isFree(buffer)) {
                try {
                    buffer = buffer != null ? buffer : newBuffer();
                    return read(offset, target, buffer);
                } finally {
                    BUFFERS.set(slot, buffer);
                }
            }
        }
        throw new IOException("too many direct reads in flight");
    }

    private static boolean isFree(@Nullable ByteBuffer buffer) {
        return buffer == null || buffer.isDirect();
    }

    private static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(BUFFER_BYTES + PAGE_BYTES).alignedSlice(PAGE_BYTES);
    }

    private boolean read(long offset, byte[] target, ByteBuffer buffer) throws IOException {
        for (int done = 0; done < target.length; ) {
            int skipped = (int) ((offset + done) % PAGE_BYTES);
            int count = Math.min(target.length - done, BUFFER_BYTES - skipped);
            buffer.clear().limit(Math.ceilDiv(skipped + count, PAGE_BYTES) * PAGE_BYTES);
            if (file.read(offset + done - skipped, buffer) < skipped + count) {
                return false;
            }
            buffer.get(skipped, target, done, count);
            done += count;
        }
        return true;
    }

    @Override
    public void close() {
        file.close();
    }
}
