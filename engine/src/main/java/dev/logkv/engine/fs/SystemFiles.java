package dev.logkv.engine.fs;

import java.util.Locale;
import java.util.Set;

/** The rule of {@link dev.logkv.LogKV#isSystemFile}. No file of LogKV may have such a name. */
public final class SystemFiles {

    /** In lower case, because Windows and macOS ignore it. */
    private static final Set<String> NAMES =
            Set.of(
                    ("lost+found/system volume information/$recycle.bin/thumbs.db/desktop.ini"
                                    + "/@eadir/#recycle/#snapshot/~snapshot/.snapshot/.snapshots/.snap/.zfs"
                                    + "/.ds_store/.fseventsd/.spotlight-v100/.temporaryitems/.gitkeep/.keep")
                            .split("/", -1));

    /**
     * AppleDouble files, Kubernetes's projections, trash folders, and the deleted but open files of
     * NFS and FUSE.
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
