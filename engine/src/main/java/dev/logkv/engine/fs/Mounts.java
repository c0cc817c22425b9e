package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Tells local file systems from those that another machine may mount. Tests replace it. */
class Mounts {

    static final Mounts SYSTEM = new Mounts();

    /** Types that only one kernel can mount at a time. Any other type counts as shared. */
    private static final Set<String> LOCAL =
            Set.of(
                    ("apfs bcachefs btrfs exfat ext2 ext3 ext4 f2fs fuseblk hfs jfs msdos nilfs2 ntfs"
                                    + " ntfs3 overlay ramfs reiserfs rootfs tmpfs ubifs ufs vfat xfs zfs")
                            .split(" ", -1));

    /** Returns whether a directory is known to be on a local file system. */
    boolean isLocal(Path directory) {
        try {
            return isLocalType(Files.getFileStore(directory).type());
        } catch (IOException | UnsupportedOperationException e) {
            return false; // there is no mount table, as under some root directories
        }
    }

    static boolean isLocalType(String type) {
        return LOCAL.contains(type.toLowerCase(Locale.ROOT));
    }

    /** Waits for other machines, for at least this many nanoseconds. */
    void pause(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
