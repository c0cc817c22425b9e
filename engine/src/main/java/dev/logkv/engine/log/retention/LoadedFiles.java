package dev.logkv.engine.log.retention;

import dev.logkv.engine.codec.NumberedName;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What bulk loads have added to a store, for those who read its log: the log has nothing of it. The
 * tables and the segments with their values get a second name, in a directory of their own, so that
 * they outlive the merges of the store and take no space before that. The directory is called after
 * the last segment of the log before the load. A file beside it says whether all of it is there.
 * Names: docs/format/load.md. Engine threads only; one at a time.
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

    /** Returns whether a file in the directory of a store has such a name. */
    public static boolean isFile(String name) {
        return segment(name).isPresent();
    }

    private static OptionalLong segment(String name) {
        OptionalLong complete = NumberedName.number(name, COMPLETE);
        return complete.isPresent() ? complete : NumberedName.number(name, INCOMPLETE);
    }

    /** Returns the segments after which something was loaded that is here, also in part. */
    List<Long> segments() throws IOException {
        List<Long> segments = new ArrayList<>();
        for (String name : store.list()) {
            segment(name).ifPresent(segments::add);
        }
        return segments;
    }

    /**
     * Gives files a second name, before they are part of the store.
     *
     * @param segment the last one of the log before the load
     * @return false if the file system cannot do that
     */
    public boolean begin(long segment, List<String> names) throws IOException {
        delete(segment); // what an attempt has left that failed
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

    /** Says that the files are part of the store by now. */
    public void complete(long segment) throws IOException {
        store.rename(NumberedName.of(segment, INCOMPLETE), NumberedName.of(segment, COMPLETE));
        store.sync();
    }

    /** Returns the directory with all that was loaded after a segment, or null if it is gone. */
    public @Nullable Directory open(long segment) throws IOException {
        return isComplete(segment)
                ? fileSystem.openDirectoryForReading(store.path().resolve(directory(segment)))
                : null;
    }

    /** Returns whether all of it is there: it may go at any moment, but then this turns first. */
    public boolean isComplete(long segment) throws IOException {
        return store.list().contains(NumberedName.of(segment, COMPLETE));
    }

    /** Returns how much space would be free without it. */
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

    /** Deletes it, if there is anything. */
    public void delete(long segment) throws IOException {
        String complete = NumberedName.of(segment, COMPLETE);
        String incomplete = NumberedName.of(segment, INCOMPLETE);
        if (store.list().contains(complete)) {
            store.rename(complete, incomplete);
        }
        if (fileSystem.isDirectory(store.path().resolve(directory(segment)))) {
            try (Directory loaded =
                    fileSystem.openDirectory(store.path().resolve(directory(segment)))) {
                for (String name : loaded.list()) {
                    loaded.delete(name);
                }
            }
            fileSystem.deleteDirectory(store.path().resolve(directory(segment)));
        }
        store.deleteIfPresent(incomplete);
    }

    private static String directory(long segment) {
        return NumberedName.of(segment, DIRECTORY);
    }
}
