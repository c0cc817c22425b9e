package dev.logkv.engine.log;

import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Where the files of a log are, by the numbers of their segments: in the directory of a store that
 * somebody may be writing to, or elsewhere, under other names. Engine threads only.
 */
public interface LogFiles {

    /** Returns the numbers of the segments that there are now, ascending. */
    List<Long> numbers() throws IOException;

    /**
     * Opens the file of a segment, or returns null if there is none. It may end right after its
     * last record.
     */
    @Nullable StoreFile open(long number) throws IOException;

    /** Returns a new arena to map a file into. */
    Arena newArena();

    /**
     * Brings a part of a mapped segment into memory, see {@link Directory#load}. Without it, page
     * faults do.
     */
    default void load(long number, MemorySegment mapping, long offset, long bytes) {}

    /**
     * Returns the header of a segment, or null if there is no such file, or no whole header yet.
     */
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

    /** Fsyncs a segment that another process wrote. A deleted one is durable in tables. */
    default void force(long number) throws IOException {
        try (StoreFile file = open(number)) {
            if (file != null && file.forcesStores()) {
                file.force();
            } else if (file != null) {
                try (Arena arena = newArena()) {
                    file.force(file.map(file.size(), false, arena));
                }
            }
        }
    }

    /** Returns the files of a store. */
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
                // Recovery renames the segment of an empty store away and back.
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
