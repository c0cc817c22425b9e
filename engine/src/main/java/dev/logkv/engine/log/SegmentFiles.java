package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.NumberedName;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.OptionalLong;

/**
 * The names of segment files: the number, zero-padded so that names sort numerically, and a suffix.
 * The suffix is {@code .log}, or {@code .values} for a value segment written by a flush or
 * compaction.
 */
public final class SegmentFiles {

    private static final String LOG = ".log";
    private static final String VALUES = ".values";
    private static final String UNFINISHED = LOG + ".tmp";

    private SegmentFiles() {}

    /**
     * Returns whether the log's first segment has its temporary name, and so has no records yet.
     *
     * @param names the names of all files in the directory
     */
    public static boolean isFirstUnnamed(List<String> names) {
        return names.contains(unfinishedName(LogAnchor.FIRST.number()));
    }

    /** Returns a segment's file name. */
    public static String name(long id) {
        return NumberedName.of(SegmentId.number(id), SegmentId.isOfLog(id) ? LOG : VALUES);
    }

    /** Returns the temporary name that a segment has while it is being prepared. */
    public static String unfinishedName(long number) {
        return NumberedName.of(number, UNFINISHED);
    }

    public static boolean isUnfinished(String name) {
        return NumberedName.number(name, UNFINISHED).isPresent();
    }

    /** Returns the number in a log segment's file name, or empty for any other file. */
    public static OptionalLong number(String name) {
        return NumberedName.number(name, LOG);
    }

    /**
     * Returns the number in a value segment's file name, or empty for any other file. See {@link
     * SegmentId#ofValues}.
     */
    public static OptionalLong valuesNumber(String name) {
        return NumberedName.number(name, VALUES);
    }

    /** Returns whether a log segment, under any file name, has a record with operations. */
    public static boolean holdsOperations(Directory directory, String name) throws IOException {
        MemorySegment length = MemorySegment.ofArray(new byte[Integer.BYTES]);
        try (StoreFile file = directory.open(name)) {
            long offset = SegmentHeader.BYTES;
            while (file.read(offset + RecordFormat.LENGTH, length) == Integer.BYTES) {
                int bytes = length.get(Layouts.U32, 0);
                if (bytes != RecordFormat.HEADER_BYTES) {
                    return bytes != 0;
                }
                offset += bytes;
            }
            return false;
        }
    }
}
