package dev.logkv.engine.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileFailure;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.util.List;

/**
 * The manifest of a store that another process may be writing to, for whoever reads the files that
 * it lists. These may go away meanwhile. But a writer deletes a file only when a later edit, which
 * does not list it, is in the manifest. So a file that is missing, or turned into another one, is a
 * fault only if the manifest is still the same when it is read again.
 */
public final class LiveManifest {

    /** An edit may be read while it is written; hardly twice in a row. */
    private static final int LOOKS = 5;

    private LiveManifest() {}

    /** Reads files that a manifest lists. */
    @FunctionalInterface
    public interface Reading<T> {

        /**
         * Reads them, or lets go of all that was opened.
         *
         * @throws IOException if a file is {@linkplain FileFailure#isMissing gone}
         * @throws LogKVException.Corruption if one is missing, damaged or another one
         */
        T of(StoredManifest manifest) throws IOException;
    }

    /**
     * Reads the files of a store as they fit together at some moment from now on. Changes nothing.
     *
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store} in the directory
     * @throws LogKVException.Corruption if the store is damaged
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
     * Has a writer leave the content of files alone, see {@link Directory#share}. A directory
     * without a store is not touched.
     *
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store} in the directory
     */
    public static void share(Directory directory) throws IOException {
        if (StoredManifest.newestNumber(directory) == 0) {
            newest(directory); // throws, unless the listing only missed a manifest that was being
            // rolled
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

    /** Throws what another attempt would meet too. */
    private static void checkPassing(Exception failure) throws IOException {
        if (failure instanceof IOException e && !FileFailure.isMissing(e)) {
            throw e;
        }
    }

    static StoredManifest newest(Directory directory) throws IOException {
        for (int look = 1; ; look++) {
            try {
                StoredManifest found = StoredManifest.newest(directory);
                if (found == null) {
                    StoredManifest.checkNotLost(directory);
                }
                if (found == null || isNew(found.version(), directory)) {
                    throw noStore(directory);
                }
                return found;
            } catch (IOException | LogKVException.Corruption failure) {
                checkPassing(failure);
                if (look == LOOKS) {
                    throw failure;
                }
            }
        }
    }
}
