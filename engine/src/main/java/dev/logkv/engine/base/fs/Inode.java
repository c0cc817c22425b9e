package dev.logkv.engine.base.fs;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The POSIX identity, link count and owner of a file or directory.
 *
 * @param device the file system's number ({@code st_dev})
 * @param number the inode number
 * @param links the hard link count
 * @param user the owner's uid
 * @param group the gid
 * @param key Java's file key for the same inode, which is cheaper to query alone
 */
record Inode(long device, long number, int links, int user, int group, Object key) {

    private static final int ROOT = 0;

    /**
     * Reads a path's inode without following symbolic links; null if the platform has no inodes.
     */
    static @Nullable Inode of(Path path) throws IOException {
        return read(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static @Nullable Inode read(Path path, LinkOption... options) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return null;
        }
        Map<String, Object> unix =
                Files.readAttributes(path, "unix:dev,ino,nlink,uid,gid,fileKey", options);
        return new Inode(
                (Long) requireNonNull(unix.get("dev")),
                (Long) requireNonNull(unix.get("ino")),
                (Integer) requireNonNull(unix.get("nlink")),
                (Integer) requireNonNull(unix.get("uid")),
                (Integer) requireNonNull(unix.get("gid")),
                requireNonNull(unix.get("fileKey")));
    }

    /** Like {@link #of}, but also returns null if the path does not exist. */
    static @Nullable Inode ifThere(Path path) throws IOException {
        try {
            return of(path);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Like {@link #ifThere}, but follows symbolic links. */
    static @Nullable Inode ifLeadsTo(Path link) throws IOException {
        try {
            return read(link);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Returns an identifier that is unique among the existing files. */
    String name() {
        return device + ":" + number;
    }

    boolean isSame(@Nullable Inode other) {
        return other != null && other.device == device && other.number == number;
    }

    /** Returns whether a path refers to this inode, without following symbolic links. */
    boolean isAt(Path path) throws IOException {
        try {
            return key.equals(
                    Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                            .fileKey());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Copies this inode's owner and group to a file or directory that root has just created.
     * Otherwise an administrator who inspects a service's store could lock the service out. Does
     * nothing if root lacks the permission.
     */
    void own(Path made) throws IOException {
        Inode present = of(made);
        if (present == null
                || present.user != ROOT
                || (present.user == user && present.group == group)
                || present.isLinkedFile(made)) {
            return;
        }
        try {
            Files.setAttribute(made, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(made, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            // Root cannot chown in some containers; the service then runs as root too.
        }
    }

    /**
     * Returns whether this is a regular file with several hard links. Its owner must not be
     * changed: it is not the newly created file, but another of root's files that was linked in its
     * place.
     */
    private boolean isLinkedFile(Path path) {
        return links > 1 && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
    }
}
