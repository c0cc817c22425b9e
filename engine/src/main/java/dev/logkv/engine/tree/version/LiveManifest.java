package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.util.List;

/**
 * Reads a consistent set of a store's files while another process may be writing to the store. The
 * files that a manifest lists may be deleted at any time, but the writer deletes a file only after
 * an edit that removes it is in the manifest. A missing or replaced file is therefore an error only
 * if the manifest is unchanged when it is read again; otherwise the read is retried.
 */
public final class LiveManifest {

    /**
     * The maximum number of attempts to read the manifest. A read may race with the append of an
     * edit, but rarely twice in a row.
     */
    private static final int ATTEMPTS = 5;

    private LiveManifest() {}

    /** Reads files that a manifest lists. */
    @FunctionalInterface
    public interface Reading<T> {

        /**
         * Reads the files. On failure, it must release everything that it opened.
         *
         * @throws IOException if a file is {@linkplain FileFailure#isMissing missing}
         * @throws LogKVException.Corruption if a file is missing, corrupt or has been replaced
         */
        T of(StoredManifest manifest) throws IOException;
    }

    /**
     * Reads the files of a store as of one point in time, no earlier than this call. Modifies no
     * files.
     *
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store} in the directory
     * @throws LogKVException.Corruption if the store is corrupt
     */
    public static <T> T read(Directory directory, Reading<T> reading) throws IOException {
        StoredManifest manifest = newest(directory);
        while (true) {
            try {
                return reading.of(manifest);
            } catch (IOException | LogKVException.Corruption failure) {
                checkPassing(failure);
                StoredManifest present = newest(directory);
                if (present.number() == manifest.number() && present.end() == manifest.end()) {
                    throw failure;
                }
                manifest = present;
            }
        }
    }

    /**
     * Stops the writer from recycling the store's files; see {@link Directory#share}. A directory
     * without a store is not modified.
     *
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store} in the directory
     */
    public static void share(Directory directory) throws IOException {
        if (StoredManifest.newestNumber(directory) == 0) {
            newest(directory); // throws, unless the listing raced with a manifest roll
        }
        directory.share();
    }

    private static boolean isNew(Version version, Directory directory) throws IOException {
        List<String> names = directory.list();
        return names.stream().noneMatch(name -> SegmentFiles.number(name).isPresent())
                && (version.isNew() || SegmentFiles.isFirstUnnamed(names));
    }

    private static IOException noStore(Directory directory) {
        return FileFailure.missing(directory.path(), "there is no store here");
    }

    /** Rethrows a failure that a retry cannot fix: any I/O error other than a missing file. */
    private static void checkPassing(Exception failure) throws IOException {
        if (failure instanceof IOException e && !FileFailure.isMissing(e)) {
            throw e;
        }
    }

    static StoredManifest newest(Directory directory) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                StoredManifest found = StoredManifest.newest(directory);
                if (found == null) {
                    StoredManifest.checkNotLost(directory);
                }
                if (found == null || isNew(found.version(), directory)) {
                    throw noStore(directory);
                }
                found.checkLogEnd(directory);
                return found;
            } catch (IOException | LogKVException.Corruption failure) {
                checkPassing(failure);
                if (attempt == ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }
}
