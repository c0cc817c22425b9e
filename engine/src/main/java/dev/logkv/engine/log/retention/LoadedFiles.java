package dev.logkv.engine.log.retention;

import dev.logkv.engine.base.encoding.NumberedName;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the files of bulk loads available to change feeds, since a load bypasses the log.
 *
 * <p>A load's tables and value segments are hard-linked into a subdirectory, so they outlive
 * compaction and take no extra space until then. The subdirectory is named after the last log
 * segment before the load. A marker file next to it records whether it is complete. See
 * docs/format/load.md.
 *
 * <p>Not thread-safe; engine threads only.
 */
public final class LoadedFiles {

    private static final String COMPLETE = ".load";
    private static final String INCOMPLETE = ".unload";
    private static final String DIRECTORY = ".loaded";

    private final FileSystem fileSystem;
    private final Directory store;

    public LoadedFiles(FileSystem fileSystem, Directory store) {
        this.fileSystem = fileSystem;
        this.store = store;
    }

    /** Returns whether a name in the store's directory is that of a load's marker file. */
    public static boolean isFile(String name) {
        return segment(name).isPresent();
    }

    private static OptionalLong segment(String name) {
        OptionalLong complete = NumberedName.number(name, COMPLETE);
        return complete.isPresent() ? complete : NumberedName.number(name, INCOMPLETE);
    }

    /** Returns the preceding segment's number for each load that is kept, complete or not. */
    List<Long> segments() throws IOException {
        List<Long> segments = new ArrayList<>();
        for (String name : store.list()) {
            segment(name).ifPresent(segments::add);
        }
        return segments;
    }

    /**
     * Hard-links the files of a load, before they are installed in the store.
     *
     * @param segment the last log segment before the load
     * @return false if the file system cannot link them
     */
    public boolean begin(long segment, List<String> names) throws IOException {
        if (!delete(segment)) { // leftovers of a failed attempt
            return false;
        }
        store.deleteIfPresent(NumberedName.of(segment, INCOMPLETE));
        store.create(NumberedName.of(segment, INCOMPLETE)).close();
        store.sync();
        try (Directory loaded =
                fileSystem.openDirectory(store.path().resolve(directory(segment)))) {
            for (String name : names) {
                if (!store.link(name, loaded)) {
                    return false;
                }
            }
            loaded.sync();
            return true;
        }
    }

    /** Marks a load as complete, after its files were installed in the store. */
    public void complete(long segment) throws IOException {
        store.rename(NumberedName.of(segment, INCOMPLETE), NumberedName.of(segment, COMPLETE));
        store.sync();
    }

    /**
     * Opens the directory of the bulk load that followed the given log segment. Returns null if
     * that directory is incomplete or was deleted.
     */
    public @Nullable Directory open(long segment) throws IOException {
        return isComplete(segment)
                ? fileSystem.openDirectoryForReading(store.path().resolve(directory(segment)))
                : null;
    }

    /**
     * Returns whether all files of a load exist. They may be deleted at any time, but this becomes
     * false first.
     */
    public boolean isComplete(long segment) throws IOException {
        return store.list().contains(NumberedName.of(segment, COMPLETE));
    }

    /** Returns the space that deleting a load's directory would reclaim. */
    long bytes(long segment) throws IOException {
        long bytes = 0;
        if (fileSystem.isDirectory(store.path().resolve(directory(segment)))) {
            try (Directory loaded =
                    fileSystem.openDirectory(store.path().resolve(directory(segment)))) {
                for (String name : loaded.list()) {
                    if (loaded.links(name) == 1) {
                        try (var file = loaded.open(name)) {
                            bytes += file.size();
                        }
                    }
                }
            }
        }
        return bytes;
    }

    /**
     * Deletes a load's directory and marker file, if they exist. If the directory is still in use,
     * the marker stays too, so that the next open tries again.
     *
     * @return whether the load's tables and value segments are gone
     */
    public boolean delete(long segment) throws IOException {
        String complete = NumberedName.of(segment, COMPLETE);
        String incomplete = NumberedName.of(segment, INCOMPLETE);
        if (store.list().contains(complete)) {
            store.rename(complete, incomplete);
        }
        var path = store.path().resolve(directory(segment));
        if (fileSystem.isDirectory(path)) {
            if (!discardFiles(segment)) {
                return false;
            }
            fileSystem.deleteDirectory(path);
        }
        if (!fileSystem.isDirectory(path)) {
            store.deleteIfPresent(incomplete);
        }
        return true;
    }

    private boolean discardFiles(long segment) throws IOException {
        boolean areGone = true;
        try (Directory loaded =
                fileSystem.openDirectory(store.path().resolve(directory(segment)))) {
            for (String name : loaded.list()) {
                areGone &= loaded.discard(name);
            }
        }
        return areGone;
    }

    private static String directory(long segment) {
        return NumberedName.of(segment, DIRECTORY);
    }
}
