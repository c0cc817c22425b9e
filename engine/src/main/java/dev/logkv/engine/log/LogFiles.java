package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Access to a log's segment files by segment number. The files may be in the directory of a store
 * that is being written to, or elsewhere under other names. Engine threads only.
 */
public interface LogFiles {

    /** Returns the numbers of the existing segments in ascending order. */
    List<Long> numbers() throws IOException;

    /**
     * Opens a segment's file, or returns null if it does not exist. The file may end right after
     * its last record.
     */
    @Nullable StoreFile open(long number) throws IOException;

    /** Returns a new arena to map a file into. */
    Arena newArena();

    /**
     * Reads part of a mapped segment into the page cache, see {@link Directory#load}. The default
     * leaves that to page faults.
     */
    default void load(long number, MemorySegment mapping, long offset, long bytes) {}

    /** Returns a segment's header, or null if the file is missing or has no intact header yet. */
    default @Nullable SegmentHeader header(long number) throws IOException {
        byte[] bytes = new byte[SegmentHeader.BYTES];
        MemorySegment header = MemorySegment.ofArray(bytes);
        try (StoreFile file = open(number)) {
            if (file == null || file.read(0, header) < bytes.length || !Envelope.isIntact(header)) {
                return null;
            }
            return SegmentHeader.read(header, file.name(), number);
        }
    }

    /** Returns the total size of the files from one segment up to another, which is excluded. */
    default long bytes(long from, long to) throws IOException {
        long bytes = 0;
        for (long number : numbers()) {
            if (number >= from && number < to) {
                try (StoreFile file = open(number)) {
                    bytes += file == null ? 0 : file.size();
                }
            }
        }
        return bytes;
    }

    /**
     * Fsyncs a segment that another process wrote. Does nothing if the segment was deleted, because
     * its data is then durable in tables.
     */
    default void fsync(long number) throws IOException {
        try (StoreFile file = open(number)) {
            if (file != null && file.fsyncCoversMappings()) {
                file.fsync();
            } else if (file != null) {
                try (Arena arena = newArena()) {
                    file.fsync(file.map(file.size(), false, arena));
                }
            }
        }
    }

    /** Returns the segment files in a store's directory. */
    static LogFiles of(Directory directory) {
        return new LogFiles() {
            @Override
            public List<Long> numbers() throws IOException {
                return directory.list().stream()
                        .map(SegmentFiles::number)
                        .filter(OptionalLong::isPresent)
                        .map(OptionalLong::getAsLong)
                        .toList();
            }

            @Override
            public @Nullable StoreFile open(long number) throws IOException {
                StoreFile file = directory.openIfPresent(SegmentFiles.name(number));
                if (file != null || number != LogAnchor.FIRST.number()) {
                    return file;
                }
                // Recovery briefly gives an empty store's first segment its temporary name. Try
                // that name, and then the regular name again.
                if (SegmentFiles.isFirstUnnamed(directory.list())) {
                    file = directory.openIfPresent(SegmentFiles.unfinishedName(number));
                }
                return file != null ? file : directory.openIfPresent(SegmentFiles.name(number));
            }

            @Override
            public Arena newArena() {
                return directory.newArena();
            }

            @Override
            public void load(long number, MemorySegment mapping, long offset, long bytes) {
                directory.load(SegmentFiles.name(number), mapping, offset, bytes);
            }
        };
    }
}
