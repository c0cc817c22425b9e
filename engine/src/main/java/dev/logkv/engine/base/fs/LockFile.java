package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An open lock file. It is locked, read and written only through the descriptors that it holds.
 *
 * <p>POSIX drops a process's lock on a file when the process closes <em>any</em> descriptor of that
 * file, so a file that this process has locked must not be opened again. All methods except {@link
 * #text} are called under the registry monitor of {@link DirectoryLock}.
 */
final class LockFile implements AutoCloseable {

    /** Upper bound for the length of a holder's line, in bytes. */
    private static final int TEXT_BYTES_MAX = 1024;

    /**
     * The locked byte, far after the text, because Windows blocks reads of a locked range. Shared
     * between processes: never move it. Release 0.1.0 locks the whole file, including this byte.
     */
    private static final long LOCKED_BYTE = 1 << 30;

    /**
     * The options for opening the lock file. Symbolic links are not followed, because a planted
     * link could make root overwrite any file.
     */
    private static final Set<OpenOption> OPTIONS =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE,
                    LinkOption.NOFOLLOW_LINKS);

    /**
     * Open files that another class loader in this JVM has locked, by inode. Closing one would drop
     * that lock, so it stays open and is reused for the next attempt.
     */
    private static final Map<Object, LockFile> KEPT = new HashMap<>();

    private final FileChannel channel;

    /**
     * A second descriptor, for reads on any thread; unlike a channel, it is not closed by an
     * interrupt. Null if unavailable, as on Windows, where it would prevent the file's deletion.
     */
    private final @Nullable RandomAccessFile reader;

    /** Null if the file system has no inodes. */
    private final @Nullable Inode inode;

    private final Path path;
    private final Object key;

    private LockFile(
            FileChannel channel,
            @Nullable RandomAccessFile reader,
            @Nullable Inode inode,
            Path path) {
        this.channel = channel;
        this.reader = reader;
        this.inode = inode;
        this.path = path;
        this.key = key(inode, path);
    }

    private static Object key(@Nullable Inode inode, Path path) {
        return inode == null ? path : inode.name();
    }

    /** Opens a lock file, creating it with owner-only permissions if necessary. */
    static LockFile open(Path path) throws IOException {
        Inode before = Inode.ifThere(path);
        LockFile kept = KEPT.remove(key(before, path));
        if (kept != null) {
            return kept;
        }
        FileAttribute<?>[] permissions = DiskFileSystem.ownerOnly(path, "rw-------");
        FileChannel channel = FileChannel.open(path, OPTIONS, permissions);
        Inode inode = before == null ? Inode.ifThere(path) : before;
        return new LockFile(channel, inode == null ? null : reader(path), inode, path);
    }

    private static @Nullable RandomAccessFile reader(Path path) {
        try {
            return new RandomAccessFile(path.toFile(), "r");
        } catch (IOException e) {
            return null; // only engine threads can read the file then
        }
    }

    /** Returns whether a file must stay open, see {@link #KEPT}. */
    static boolean isKept(Inode file) {
        return KEPT.containsKey(file.name());
    }

    /** Returns whether a path still refers to this file. */
    boolean isAt(Path path) throws IOException {
        return inode == null || inode.isAt(path);
    }

    /** Returns whether this file has the given inode. */
    boolean is(@Nullable Inode other) {
        return inode != null && inode.isSame(other);
    }

    /** The result of {@link #tryLock}. */
    enum Taken {
        NOW,
        BY_THIS_PROCESS,
        BY_ANOTHER
    }

    /** Takes the OS lock if it is free. */
    Taken tryLock() throws IOException {
        try {
            return channel.tryLock(LOCKED_BYTE, 1, false) == null ? Taken.BY_ANOTHER : Taken.NOW;
        } catch (OverlappingFileLockException e) {
            if (inode != null) { // on Windows, closing one handle leaves the locks of the others
                KEPT.put(key, this);
            }
            return Taken.BY_THIS_PROCESS;
        } catch (IOException e) {
            throw FileFailure.ofLock(path, e);
        }
    }

    /** Returns whether {@link #text} is safe against interrupts. */
    boolean isForAnyThread() {
        return reader != null;
    }

    /** Returns the file's content. Engine threads only, unless {@link #isForAnyThread} is true. */
    String text() throws IOException {
        ByteBuffer text = ByteBuffer.allocate(TEXT_BYTES_MAX);
        if (reader == null) {
            channel.read(text, 0);
        } else {
            synchronized (reader) {
                reader.seek(0);
                text.position(Math.max(0, reader.read(text.array())));
            }
        }
        return StandardCharsets.UTF_8.decode(text.flip()).toString();
    }

    /** Replaces the file's content. */
    void write(String line) throws IOException {
        channel.truncate(0);
        ByteBuffer text = StandardCharsets.UTF_8.encode(line);
        while (text.hasRemaining()) {
            channel.write(text, text.position());
        }
    }

    /** Sends the content to the server of a network file system. */
    void publish() throws IOException {
        channel.force(false);
    }

    /** Closes the file and so releases its lock, unless it is in {@link #KEPT}. */
    @Override
    public void close() throws IOException {
        if (KEPT.get(key) != this) {
            // Close the channel last. Otherwise another thread in this JVM could take the lock and
            // then lose it when the reader is closed.
            try (FileChannel ignored = channel) {
                if (reader != null) {
                    reader.close();
                }
            }
        }
    }
}
