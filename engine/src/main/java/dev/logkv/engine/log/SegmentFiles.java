package dev.logkv.engine.log;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.NumberedName;
import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.OptionalLong;

/**
 * Names of segment files: the number, zero-padded so that a listing sorts, and {@code .log}; or
 * {@code .values} where a flush or a merge has moved values into it.
 */
public final class SegmentFiles {

    private static final String LOG = ".log";
    private static final String VALUES = ".values";
    private static final String UNFINISHED = LOG + ".tmp";

    private SegmentFiles() {}

    /**
     * Returns whether the first segment of a log lacks its name: nothing was written to it yet.
     *
     * @param names of all files of the directory
     */
    public static boolean isFirstUnnamed(List<String> names) {
        return names.contains(unfinishedName(LogAnchor.FIRST.number()));
    }

    /** Returns the name of a segment. */
    public static String name(long id) {
        return NumberedName.of(SegmentId.number(id), SegmentId.isOfLog(id) ? LOG : VALUES);
    }

    /** Name of a segment while it is being prepared. */
    public static String unfinishedName(long number) {
        return NumberedName.of(number, UNFINISHED);
    }

    public static boolean isUnfinished(String name) {
        return NumberedName.number(name, UNFINISHED).isPresent();
    }

    /** Returns the number in the name of a segment of the log, or nothing for another file. */
    public static OptionalLong number(String name) {
        return NumberedName.number(name, LOG);
    }

    /**
     * Returns the number in the name of a segment of values, or nothing for another file. See
     * {@link SegmentId#ofValues}.
     */
    public static OptionalLong valuesNumber(String name) {
        return NumberedName.number(name, VALUES);
    }

    /**
     * Returns whether a segment of the log, under any name, has a record that is more than a mark.
     */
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
