package dev.logkv.build.standin;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A state of a file or directory that an administrator or another program causes on Windows. Only
 * the Windows stand-in imitates it.
 */
public enum Trait {
    /** A deduplicated file or a cloud placeholder. The JDK reports it as "other". */
    REPARSE_POINT,
    /** A directory that may be traversed but not listed. {@code toRealPath} fails below it. */
    UNLISTABLE,
    /** A file that this user may not open for writing. */
    READ_ONLY,
    /** A file that another program has opened without sharing it. */
    OPENED_EXCLUSIVELY;

    private final Set<String> paths = ConcurrentHashMap.newKeySet();

    /** Gives the trait to the entry at an absolute path. */
    public void add(Path path) {
        paths.add(path.toString());
    }

    /** Takes the trait from all entries. */
    public void clear() {
        paths.clear();
    }

    boolean isOn(Path path) {
        return paths.contains(path.toString());
    }
}
