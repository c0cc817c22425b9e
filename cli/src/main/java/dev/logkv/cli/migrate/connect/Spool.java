package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A queue of bytes in temporary files, which are deleted once they have been read. One thread may
 * append while another reads. A read never waits for data: it returns -1 if the queue is empty.
 */
public final class Spool extends InputStream {
    private static final long FILE_BYTES = 64 << 20;

    private final Deque<FileChannel> files = new ArrayDeque<>();
    private long readPosition;
    private long size;

    /** Opens a private temporary file, which does not outlive the channel or the process. */
    public static FileChannel temporaryFile() {
        try {
            return FileChannel.open(
                    Files.createTempFile("logkv-migrate", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Appends to a temporary file. */
    public static void write(FileChannel file, ByteBuffer bytes) {
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public static MemorySegment map(FileChannel file, Arena arena) {
        try {
            return file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public static CommandFailure failure(IOException cause) {
        return CommandFailure.unusable(
                "a temporary file in %s failed: %s; -Djava.io.tmpdir in LOGKV_JAVA_OPTIONS selects another directory"
                        .formatted(System.getProperty("java.io.tmpdir"), cause.getMessage()));
    }

    public synchronized void append(ByteBuffer bytes) {
        try {
            if (files.isEmpty() || files.getLast().size() >= FILE_BYTES) {
                files.add(temporaryFile());
            }
        } catch (IOException e) {
            throw failure(e);
        }
        int count = bytes.remaining();
        write(files.getLast(), bytes);
        size += count;
        notifyAll();
    }

    /** Waits up to a time for unread bytes, and returns whether there are any. */
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    public synchronized boolean await(long millis) {
        try {
            if (size == 0) {
                wait(millis);
            }
            return size > 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.unusable("interrupted");
        }
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized int read(byte[] buffer, int offset, int length) {
        if (size == 0) {
            return -1;
        }
        try {
            if (readPosition == files.getFirst().size()) {
                files.removeFirst().close();
                readPosition = 0;
            }
            int count =
                    files.getFirst().read(ByteBuffer.wrap(buffer, offset, length), readPosition);
            readPosition += count;
            size -= count;
            return count;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        while (!files.isEmpty()) {
            files.removeFirst().close();
        }
    }
}
