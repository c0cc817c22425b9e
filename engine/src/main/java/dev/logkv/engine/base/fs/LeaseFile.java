package dev.logkv.engine.base.fs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The file of a {@link Lease}, as it was read at one time. Format: docs/format/lock.md.
 *
 * @param text the file's content, which changes with each renewal
 * @param renewed the modification time, usually by the clock of the file server
 */
record LeaseFile(Path path, String text, Instant renewed, Inode inode) {

    /** The prefix of a lease's file name, followed by a random id. On disk: never change. */
    static final String PREFIX = ".logkv-lease-";

    private static final int TEXT_BYTES_MAX = 1024;

    /**
     * The age up to which a lease counts as recently renewed. It far exceeds both the renewal
     * interval and the usual clock skew.
     */
    private static final Duration RECENT = Duration.ofMinutes(1);

    /** Returns the content after a number of renewals. Its length is constant. */
    static String text(long renewals, Holder holder) {
        return String.format(Locale.ROOT, "%019d %s", renewals, holder.line());
    }

    /** Returns the paths of a directory's leases. */
    static List<Path> list(Path directory) throws IOException {
        List<Path> paths = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(
                        directory,
                        entry -> String.valueOf(entry.getFileName()).startsWith(PREFIX))) {
            entries.forEach(paths::add);
        } catch (DirectoryIteratorException e) {
            throw new IOException("cannot list " + directory, e.getCause());
        }
        return paths;
    }

    /** Reads the {@linkplain #isForeign foreign} leases of a directory. */
    static List<LeaseFile> foreign(Path directory, Inode inode) throws IOException {
        List<LeaseFile> leases = new ArrayList<>();
        for (Path path : list(directory)) {
            LeaseFile lease = read(path);
            if (lease != null && lease.isForeign(inode)) {
                leases.add(lease);
            }
        }
        return leases;
    }

    /**
     * Reads a lease, or returns null if it is gone. Opening the file anew bypasses the caches of a
     * network file system's client.
     */
    static @Nullable LeaseFile read(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path, NOFOLLOW_LINKS)) {
            String text = new String(in.readNBytes(TEXT_BYTES_MAX), StandardCharsets.UTF_8);
            Instant renewed = Files.getLastModifiedTime(path).toInstant();
            Inode inode = Inode.of(path);
            return inode == null ? null : new LeaseFile(path, text, renewed, inode);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Returns whether the holder may use another machine or mount, so that its OS lock may be
     * invisible here. A lease file in a hard-linked copy of a store is not foreign, because its
     * renewals concern the original directory.
     */
    boolean isForeign(Inode directory) {
        Holder holder = holder();
        return holder == null
                || !(holder.isOnThisMount(directory)
                        || (inode.links() > 1 && holder.isElsewhereOnDevice(directory)));
    }

    /** Returns the holder, or null if the file is incomplete. */
    @Nullable Holder holder() {
        return Holder.parse(text.substring(text.indexOf(' ') + 1));
    }

    /** Describes the holder, for messages. */
    String words() {
        Holder holder = holder();
        return holder == null ? "a process on another machine" : holder.words();
    }

    /** Returns whether the lease was renewed within about a minute, by this machine's clock. */
    boolean isRecent() {
        return renewed.plus(RECENT).toEpochMilli() > System.currentTimeMillis();
    }
}
