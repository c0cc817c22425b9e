package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Positional reads through an {@link AsynchronousFileChannel}, the JDK's only {@code pread} that an
 * interrupt does not close. Its executor runs each read on the calling thread.
 */
final class DiskReader implements PositionalReader {

    /**
     * Runs each read on the calling thread. Null, for the default executor, on Windows, where the
     * executor must run a thread that awaits I/O completions.
     */
    private static final @Nullable ExecutorService EXECUTOR =
            PageCache.IS_WINDOWS ? null : new CallerRuns();

    private final AsynchronousFileChannel channel;

    DiskReader(Path path, OpenOption... further) throws IOException {
        Set<OpenOption> options = new HashSet<>(List.of(further));
        options.add(StandardOpenOption.READ);
        channel = AsynchronousFileChannel.open(path, options, EXECUTOR);
    }

    @Override
    public boolean read(long offset, byte[] target) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(target);
        while (buffer.hasRemaining()) {
            if (read(offset + buffer.position(), buffer) < 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean fillsPageCache() {
        return true;
    }

    /** Makes one read call. Returns the number of bytes, or -1 at the end of the file. */
    int read(long offset, ByteBuffer target) throws IOException {
        Future<Integer> read = channel.read(target, offset);
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return read.get();
                } catch (InterruptedException ignored) {
                    isInterrupted = true;
                } catch (ExecutionException e) {
                    throw new IOException(e.getCause());
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // nothing was written, so nothing is lost
        }
    }

    private static final class CallerRuns extends AbstractExecutorService {
        @Override
        public void execute(Runnable read) {
            read.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
