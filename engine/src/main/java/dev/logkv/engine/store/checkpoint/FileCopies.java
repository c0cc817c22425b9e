package dev.logkv.engine.store.checkpoint;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Hard-links immutable files into another directory, or copies them where that is not possible.
 * Engine threads only.
 */
final class FileCopies {

    private final Directory source;
    private final Directory target;
    private boolean canLink = true;
    private long linkedBytes;
    private long copiedBytes;
    private long fsyncNanos;

    /** An fsync of a file or directory. */
    @FunctionalInterface
    interface Fsync {
        void run() throws IOException;
    }

    FileCopies(Directory source, Directory target) {
        this.source = source;
        this.target = target;
    }

    /** Returns the names of a version's tables and value log segments. */
    static List<String> namesOf(Version version) {
        List<String> names = new ArrayList<>();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                names.add(TableFiles.name(table.number()));
            }
        }
        for (SegmentMeta segment : version.segments()) {
            names.add(SegmentFiles.name(segment.id()));
        }
        return names;
    }

    /**
     * Links or copies a file.
     *
     * @param file a file in the source directory; another process may have deleted it since it was
     *     opened
     */
    void add(StoreFile file) throws IOException {
        if (link(file.name())) {
            linkedBytes += file.size();
        } else {
            copy(file);
            copied(file.size());
        }
    }

    private boolean link(String name) throws IOException {
        try {
            canLink = canLink && source.link(name, target);
            return canLink;
        } catch (IOException e) {
            if (FileFailure.isMissing(e)) {
                return false;
            }
            throw e;
        }
    }

    private void copy(StoreFile file) throws IOException {
        try (Arena arena = Arena.ofConfined();
                StoreFile copy = target.create(file.name())) {
            MemorySegment piece = arena.allocate(StoreFile.CALL_BYTES);
            long offset = 0;
            long count = file.read(0, piece);
            while (count > 0) {
                copy.write(offset, piece.asSlice(0, count));
                offset += count;
                count = file.read(offset, piece);
            }
            fsync(copy::fsync);
        }
    }

    /** Counts bytes that the caller copied itself. */
    void copied(long bytes) {
        copiedBytes += bytes;
    }

    /** Runs an fsync and adds its duration to {@link #fsyncNanos()}. */
    void fsync(Fsync fsync) throws IOException {
        long began = System.nanoTime();
        fsync.run();
        fsyncNanos += System.nanoTime() - began;
    }

    /** Returns the total time spent in fsync. */
    long fsyncNanos() {
        return fsyncNanos;
    }

    /** Returns false if the file system has refused a hard link. */
    boolean canLink() {
        return canLink;
    }

    long linkedBytes() {
        return linkedBytes;
    }

    long copiedBytes() {
        return copiedBytes;
    }
}
