package dev.logkv.engine.base.fs;

import java.util.Locale;
import java.util.Set;

/**
 * Recognizes files that the OS or other tools add to a directory; see {@link
 * dev.logkv.LogKV#isSystemFile}. No file of LogKV may have such a name.
 */
public final class SystemFiles {

    /** The names of system files, in lower case. Matching ignores case, as Windows and macOS do. */
    private static final Set<String> NAMES =
            Set.of(
                    ("lost+found/system volume information/$recycle.bin/thumbs.db/desktop.ini"
                                    + "/@eadir/#recycle/#snapshot/~snapshot/.snapshot/.snapshots/.snap/.zfs"
                                    + "/.ds_store/.fseventsd/.spotlight-v100/.temporaryitems/.gitkeep/.keep")
                            .split("/", -1));

    /**
     * The name prefixes of AppleDouble files, Kubernetes's projected volumes, trash folders, and
     * the deleted but open files of NFS and FUSE.
     */
    private static final String[] PREFIXES = {"._", "..", ".trash", ".nfs", ".fuse_hidden"};

    private SystemFiles() {}

    public static boolean matches(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        for (String prefix : PREFIXES) {
            if (lower.startsWith(prefix)) {
                return true;
            }
        }
        return NAMES.contains(lower);
    }
}
