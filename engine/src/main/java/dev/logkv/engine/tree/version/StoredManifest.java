package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading and replaying one manifest file. Immutable.
 *
 * @param number the file's number
 * @param bytes length of the file
 * @param storeId id of the store that it belongs to
 * @param hashSeed seed of the key hash in all tables
 * @param version the version after all edits
 * @param end the offset at which the edits end
 * @param lastSegment the last segment of the log when the store was closed, or 0 if that is not
 *     recorded
 * @param torn a description of the incomplete record that follows the edits, or null if there is
 *     none
 */
public record StoredManifest(
        long number,
        long bytes,
        UUID storeId,
        long hashSeed,
        Version version,
        long end,
        long lastSegment,
        @Nullable String torn) {

    /**
     * The name of the marker file that a restore creates. A directory with this file but no
     * manifest contains an unfinished restore.
     */
    public static final String RESTORING = "restore.tmp";

    /**
     * Reads the newest manifest of a directory, or returns null if it has none. Modifies no files.
     *
     * @throws LogKVException.Corruption if it is corrupt. An older manifest is no fallback, because
     *     it may list deleted tables
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static @Nullable StoredManifest newest(Directory directory) throws IOException {
        long number = newestNumber(directory);
        NodeMarker.checkIsNot(number, directory);
        return number == 0 ? null : read(directory, ManifestFiles.name(number), number);
    }

    /**
     * Checks that the log still has the last segment that this manifest records.
     *
     * @throws LogKVException.Corruption if it does not
     */
    public void checkLogEnd(Directory directory) throws IOException {
        if (lastSegment != 0 && !directory.list().contains(SegmentFiles.name(lastSegment))) {
            throw new LogKVException.Corruption(
                    SegmentFiles.name(lastSegment),
                    0,
                    "the file is missing; it is the last segment of the log");
        }
    }

    /** Returns the highest manifest number in a directory, or 0 if there is no manifest. */
    public static long newestNumber(Directory directory) throws IOException {
        long newest = 0;
        for (String name : directory.list()) {
            newest = Math.max(newest, ManifestFiles.number(name).orElse(0));
        }
        return newest;
    }

    /** Reads a manifest from a file with any name. */
    static StoredManifest read(Directory directory, String name, long number) throws IOException {
        byte[] bytes;
        try (StoreFile file = directory.open(name)) {
            bytes = ManifestFile.read(file);
        }
        ManifestHeader header = ManifestHeader.read(bytes, name, number);
        ManifestScanner scanner = new ManifestScanner(name, bytes, header);
        scanner.next();
        Version version = scanner.version();
        long lastSegment = 0;
        while (scanner.next()) {
            Edit edit = scanner.edit();
            version = scanner.apply(edit, version);
            lastSegment = lastSegment(edit, version);
        }
        return new StoredManifest(
                number,
                bytes.length,
                header.storeId(),
                header.hashSeed(),
                version,
                scanner.end(),
                lastSegment,
                scanner.isBlankAfter() ? null : scanner.stop());
    }

    /** Returns the segment of an edit by {@link Manifest#recordLogEnd}, or 0 for any other edit. */
    private static long lastSegment(Edit edit, Version version) {
        return edit.changes().size() == 1
                        && edit.changes().getFirst() instanceof VersionChange.AddSegment added
                        && SegmentId.isOfLog(added.id())
                        && added.id() > version.log().number()
                ? added.id()
                : 0;
    }

    /** Returns the name of the file. */
    public String name() {
        return ManifestFiles.name(number);
    }

    /**
     * Checks that this manifest belongs to the store that was opened. A checkpoint or other branch
     * of that store is refused too, because it uses the same numbers for different files.
     *
     * @throws LogKVException.Corruption if it belongs to another store or branch
     */
    public void checkStore(UUID openedId, long openedHashSeed, UUID openedBranch) {
        if (!storeId.equals(openedId)
                || hashSeed != openedHashSeed
                || !version.branch().equals(openedBranch)) {
            throw replaced(name());
        }
    }

    /** Returns the error for a reader that finds a file of another store or branch. */
    public static LogKVException.Corruption replaced(String file) {
        return new LogKVException.Corruption(
                file, 0, "another store has replaced this one: reopen it");
    }

    /**
     * Checks that a directory without a manifest has no data files either.
     *
     * @throws LogKVException.Corruption if it has data files
     */
    public static void checkNotLost(Directory directory) throws IOException {
        checkNotRestoring(directory);
        Optional<String> data = anyDataFile(directory);
        if (data.isPresent()) {
            throw new LogKVException.Corruption(
                    ManifestFiles.name(1),
                    0,
                    "the manifest, which lists the other files of the store, is missing, although %s exists"
                            .formatted(data.get()));
        }
    }

    /** Returns whether a restore into a directory was interrupted, or is running. */
    public static boolean isRestoring(Directory directory) throws IOException {
        return directory.list().contains(RESTORING) && newestNumber(directory) == 0;
    }

    /** Deletes the marker of a restore that was killed after it wrote the manifest. */
    public static void forgetFinishedRestore(Directory directory) throws IOException {
        if (directory.list().contains(RESTORING) && newestNumber(directory) > 0) {
            directory.delete(RESTORING);
        }
    }

    /**
     * Refuses an unfinished restore, whose files would look like a corrupt or empty store.
     *
     * @throws LogKVException.Io if the directory contains an unfinished restore
     */
    public static void checkNotRestoring(Directory directory) throws IOException {
        if (isRestoring(directory)) {
            throw new LogKVException.Io(
                    "a restore into %s has not finished. If it was interrupted, run it again"
                            .formatted(directory.path()),
                    null);
        }
    }

    /** Returns the name of a segment or table, if there is one. */
    public static Optional<String> anyDataFile(Directory directory) throws IOException {
        return directory.list().stream()
                .filter(name ->
                        SegmentFiles.number(name).isPresent()
                                || SegmentFiles.valuesNumber(name).isPresent()
                                || TableFiles.number(name).isPresent())
                .findFirst();
    }
}
