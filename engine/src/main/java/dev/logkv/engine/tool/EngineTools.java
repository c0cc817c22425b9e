package dev.logkv.engine.tool;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.SharingViolations;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.store.admin.OtherDatabase;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.NodeMarker;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.typed.bucket.UniqueIndexes;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a store's files without opening the store, and classifies engine failures. Thread-safe.
 */
public final class EngineTools {

    private EngineTools() {}

    /** Returns whether a file name is that of a segment, table, manifest or hold. */
    public static boolean isStoreFile(String name) {
        return StoreFileKind.ofName(name).isPresent();
    }

    /**
     * Returns whether a file name is that of a manifest, the file that is created last in a new
     * store.
     */
    public static boolean isManifest(String name) {
        return ManifestFiles.number(name).isPresent();
    }

    /** Returns whether a directory is a cluster node's. */
    public static boolean isNodeDirectory(Path directory) {
        return directory.resolve(ManifestFiles.name(NodeMarker.NUMBER)).toFile().exists();
    }

    /**
     * Prints a file of a store or backup in readable form.
     *
     * @return false, having printed nothing, if neither its name nor its header identifies the file
     */
    public static boolean dump(Path file, Appendable out) throws IOException {
        try (StoreFile opened = new DiskFileSystem().openForReading(file)) {
            Optional<StoreFileKind> kind = StoreFileKind.of(opened);
            if (kind.isPresent()) {
                kind.get().dump(opened, out);
            }
            return kind.isPresent();
        }
    }

    /**
     * Describes the process that has a store open for writing, or returns null if there is none.
     */
    public static @Nullable String writerOf(Path store) throws IOException {
        return new DiskFileSystem().writerOf(store);
    }

    /**
     * Returns a message for the user if a directory contains another database's files, backups or
     * restored shards instead of a store.
     */
    public static Optional<String> describeOtherDatabase(Path directory, List<String> fileNames)
            throws IOException {
        return OtherDatabase.describe(new DiskFileSystem(), directory, fileNames);
    }

    /** Renames a file or a directory atomically. On Windows, waits for programs that use it. */
    public static void move(Path from, Path to) throws IOException {
        SharingViolations.move(from, to);
    }

    /** Returns a message with the path, the cause and, where known, the remedy of a file error. */
    public static String explain(FileSystemException failure) {
        return String.valueOf(FileFailure.explained(failure).getMessage());
    }

    /** Returns whether a failure means that a needed compressor is not installed, or cannot run. */
    public static boolean isMissingCompressor(Throwable failure) {
        return failure instanceof Compressors.Missing;
    }

    /** Returns whether a write has failed because it cannot check a unique index. */
    public static boolean isUncheckedWrite(Throwable failure) {
        return failure instanceof UniqueIndexes.Refusal;
    }

    /** Returns whether a backup has failed because its repository has no room. */
    public static boolean isFullRepository(LogKVException failure) {
        return ObjectStore.isFull(failure);
    }

    /** Returns whether a repair has made a store, whose entries may then contradict each other. */
    public static boolean isRepaired(LogKV store) {
        return StoreIds.isRepaired(store.storeId());
    }
}
