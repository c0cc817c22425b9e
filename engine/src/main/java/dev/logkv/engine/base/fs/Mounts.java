package dev.logkv.engine.base.fs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Tells local file systems from those that another machine may mount. Tests replace it. */
class Mounts {

    static final Mounts SYSTEM = new Mounts();

    private static final Path TABLE = Path.of("/proc/self/mountinfo");

    /** Types that only one kernel can mount at a time. Any other type counts as shared. */
    private static final Set<String> LOCAL =
            Set.of(
                    ("apfs bcachefs btrfs exfat ext2 ext3 ext4 f2fs fuseblk hfs jfs msdos nilfs2 ntfs"
                                    + " ntfs3 overlay ramfs reiserfs rootfs tmpfs ubifs ufs vfat xfs zfs")
                            .split(" ", -1));

    /** Types whose subvolumes have device numbers that the mount table does not list. */
    private static final Set<String> WITH_SUBVOLUMES = Set.of("bcachefs", "btrfs");

    /**
     * Local types whose write calls into a mapped file are slow or unsafe. FUSE waits for its
     * server. On ZFS, which may be below an overlay, such a call can race with a page fault, after
     * which the mapping shows zeros (OpenZFS issue 14548).
     */
    private static final Set<String> WITHOUT_CHEAP_CALLS = Set.of("fuseblk", "overlay", "zfs");

    /** Returns whether a directory is known to be on a local file system. */
    boolean isLocal(Path directory) {
        return isLocalType(typeOf(directory));
    }

    /**
     * Returns whether small buffered writes in a directory should use write calls instead of a
     * mapping.
     */
    boolean hasCheapCalls(Path directory) {
        String type = typeOf(directory);
        return isLocalType(type) && !WITHOUT_CHEAP_CALLS.contains(type);
    }

    /**
     * Returns the type of a directory's file system, or an empty string if it is unknown.
     *
     * <p>On Linux the mount is looked up by the directory's device number. The JDK looks it up by
     * path, and so finds the hidden, lowest mount if several are stacked at one mount point.
     */
    String typeOf(Path directory) {
        try {
            Inode inode = DiskFile.IS_LINUX ? Inode.ifLeadsTo(directory) : null;
            String type =
                    inode == null
                            ? null
                            : typeOf(inode.device(), Files.readAllLines(TABLE, ISO_8859_1));
            if (type != null) {
                return type;
            }
            String byPath = Files.getFileStore(directory).type();
            return inode == null || WITH_SUBVOLUMES.contains(byPath) ? byPath : "";
        } catch (IOException | UnsupportedOperationException e) {
            return ""; // there is no mount table, as under some root directories
        }
    }

    /**
     * Returns the type of the file system with a {@code st_dev}, or null if it is not listed.
     *
     * @param table lines of the form {@code ID PARENT MAJOR:MINOR ROOT PATH OPTIONS... - TYPE ...},
     *     in whose paths spaces are escaped
     */
    static @Nullable String typeOf(long device, List<String> table) {
        long major = (device >> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
        String number = major + ":" + minor;
        for (String line : table) {
            List<String> fields = List.of(line.split(" ", -1));
            if (fields.indexOf(number) == 2) {
                return fields.get(fields.indexOf("-") + 1);
            }
        }
        return null;
    }

    static boolean isLocalType(String type) {
        return LOCAL.contains(type.toLowerCase(Locale.ROOT));
    }

    /** Sleeps for at least the given time, between two polls of other machines' leases. */
    void pause(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
