package dev.logkv.engine.store.checkpoint;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;

/**
 * Writes a checkpoint into a new directory. The manifest is written last, so the directory is not a
 * store until it is complete. On failure, the files are deleted. Engine threads only.
 */
final class NewStore {

    /**
     * The state to copy.
     *
     * @param sealed the names of all log segments but the last
     * @param last the segment in which the log ends
     */
    record Content(
            UUID storeId,
            long hashSeed,
            Version version,
            List<String> sealed,
            SegmentCopy last,
            LogEnd end) {

        /** Returns the names of all immutable files. */
        private Set<String> fixed() {
            Set<String> names = new LinkedHashSet<>(FileCopies.namesOf(version));
            names.addAll(sealed); // Sealed segments that tables point into are already in the set.
            return names;
        }
    }

    /** Links or copies one immutable file. */
    @FunctionalInterface
    interface Fixed {
        void copy(String name, FileCopies copies) throws IOException;
    }

    /** Throws if the copied data may be invalid. */
    @FunctionalInterface
    interface Check {
        void run() throws IOException;
    }

    private final Directory source;
    private final Directory target;
    private final FileCopies copies;

    private NewStore(Directory source, Directory target) {
        this.source = source;
        this.target = target;
        this.copies = new FileCopies(source, target);
    }

    /**
     * Copies a store. The copy is durable on return.
     *
     * @param path a directory that is empty or does not exist
     * @param branch the branch id of the copy
     * @param fixed called for each immutable file
     * @param check called after all files are copied, before the manifest is written
     * @return the counts of linked and copied bytes
     */
    static FileCopies make(
            FileSystem fileSystem,
            Directory source,
            Path path,
            Content content,
            UUID branch,
            Fixed fixed,
            Check check)
            throws IOException {
        checkApart(fileSystem, source, path);
        try (Directory target = fileSystem.openDirectory(path, source)) {
            checkEmpty(target); // before the lock file is created
            target.lock();
            checkEmpty(target);
            NewStore store = new NewStore(source, target);
            try {
                store.copy(content, branch, fixed, check);
            } catch (Throwable failure) {
                for (String name : target.list()) {
                    Cleanup.after(failure, () -> target.delete(name));
                }
                throw failure;
            }
            return store.copies;
        }
    }

    private static void checkApart(FileSystem fileSystem, Directory source, Path target)
            throws IOException {
        Path copy = fileSystem.realPath(target);
        Path original = fileSystem.realPath(source.path());
        if (copy.startsWith(original) || original.startsWith(copy)) {
            throw new IllegalArgumentException(
                    "a copy of %s cannot be made in %s, because one contains the other"
                            .formatted(source.path(), target));
        }
    }

    private static void checkEmpty(Directory directory) throws IOException {
        if (!directory.isEmpty()) {
            throw new IllegalArgumentException(
                    directory.path()
                            + " is not empty; copy the store into a new or empty directory");
        }
    }

    private void copy(Content content, UUID branch, Fixed fixed, Check check) throws IOException {
        checkSpace(content);
        for (String name : content.fixed()) {
            fixed.copy(name, copies);
        }
        try (StoreFile last = target.create(content.last().name())) {
            copies.copied(content.last().writeTo(last, content.end()));
            copies.fsync(last::fsync);
        }
        check.run();
        LostFeeds.mark(
                target, content.storeId(), LostFeeds.namesIn(source), content.end().millis());
        copies.fsync(target::sync);
        copies.fsync(() -> createManifest(content, branch));
    }

    private void createManifest(Content content, UUID branch) throws IOException {
        Version version = content.version().in(branch);
        try (Manifest manifest =
                Manifest.create(target, content.storeId(), content.hashSeed(), version)) {
            manifest.recordLogEnd();
            copies.copied(manifest.rollBytes());
        }
    }

    /**
     * Checks for ample space for the log, which is copied either now or when the checkpoint is
     * opened.
     */
    private void checkSpace(Content content) throws IOException {
        long needed = (content.sealed().size() + 1) * content.last().header().capacity();
        long free = target.freeBytes();
        if (free < 2 * needed) {
            throw new LogKVException.OutOfSpace(
                    String.format(
                            Locale.ROOT,
                            "only %,d bytes are free in %s, but %,d are needed for a"
                                    + " copy of the log",
                            free,
                            target.path(),
                            2 * needed),
                    null);
        }
    }
}
