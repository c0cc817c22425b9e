package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the records of a manifest in order. It stops at the first bytes that are not a valid
 * record, and reports why. Not thread-safe.
 *
 * <p>A crash during an append leaves at most a torn tail of one record, because an append starts
 * only after the previous one is durable. An invalid record followed by a valid one is therefore
 * corruption.
 */
final class ManifestScanner {

    private static final byte[] ZEROS = new byte[1 << 10];

    private final String file;
    private final byte[] bytes;
    private final MemorySegment fields;
    private final ManifestHeader header;

    private int offset;
    private int end = ManifestHeader.BYTES;
    private String stop = "";

    /** Caches {@link #contentEnd()}; 0 until first computed. */
    private int contentEnd;

    ManifestScanner(String file, byte[] bytes, ManifestHeader header) {
        this.file = file;
        this.bytes = bytes;
        this.fields = MemorySegment.ofArray(bytes);
        this.header = header;
    }

    /**
     * Moves to the next record; returns false if the records end here.
     *
     * @throws LogKVException.Corruption if the first record is invalid, or a valid record follows
     *     an invalid one
     */
    boolean next() {
        offset = end;
        stop = problemAt(offset);
        if (!stop.isEmpty()) {
            if (offset == ManifestHeader.BYTES) {
                throw corruption("expected a version, found " + stop);
            }
            if (isRecordAfter()) {
                throw corruption(stop + ", but another record follows");
            }
            return false;
        }
        end = offset + length(offset);
        return true;
    }

    /**
     * Moves to the next intact record of any kind, at any offset; returns false if there is none.
     */
    boolean nextAnywhere() {
        for (int at = end; at + ManifestRecord.BYTES_MIN <= bytes.length; at++) {
            int kind = bytes[at + ManifestRecord.KIND];
            boolean isKind = kind == ManifestRecord.VERSION || kind == ManifestRecord.EDIT;
            if (isKind && problemAt(at).isEmpty()) {
                offset = at;
                end = at + length(at);
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the changes in the current record, whatever its kind.
     *
     * @throws LogKVException.Corruption if it does not parse
     */
    List<VersionChange> changes() {
        try {
            EditInput in = content(kind());
            if (kind() == ManifestRecord.VERSION) {
                in.number();
            }
            return EditFormat.read(in).changes();
        } catch (EditInput.Malformed e) {
            throw corruption(String.valueOf(e.getMessage()));
        }
    }

    /** Returns why there is no valid record at an offset, or an empty string if there is one. */
    private String problemAt(int at) {
        if (at + ManifestRecord.BYTES_MIN > bytes.length) {
            return "the end of the file";
        }
        int length = length(at);
        if (length < ManifestRecord.BYTES_MIN || length > bytes.length - at) {
            return length == 0
                    ? "no record"
                    : "an invalid record length of " + Integer.toUnsignedString(length) + " bytes";
        }
        int expected = fields.get(Layouts.U32, at + ManifestRecord.CHECKSUM);
        int actual = ManifestRecord.checksum(header, at, bytes, at, length);
        return expected == actual
                ? ""
                : "wrong record checksum: stored %08x, computed %08x".formatted(expected, actual);
    }

    private int length(int at) {
        return fields.get(Layouts.U32, at + ManifestRecord.LENGTH);
    }

    /** Returns where the current record begins, or where the records ended. */
    int offset() {
        return offset;
    }

    /**
     * Returns the end offset of the current record, or of the last record once the scan has ended.
     */
    int end() {
        return end;
    }

    /** Returns a description of why there is no next record. */
    String stop() {
        return stop;
    }

    /** Returns the kind of the current record. */
    int kind() {
        return bytes[offset + ManifestRecord.KIND];
    }

    /**
     * Returns the version in the first record.
     *
     * @throws LogKVException.Corruption if the record is not a valid version
     */
    Version version() {
        try {
            return VersionFormat.read(content(ManifestRecord.VERSION));
        } catch (EditInput.Malformed | IllegalStateException e) {
            throw corruption(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the edit in the current record.
     *
     * @throws LogKVException.Corruption if the record is not a valid edit
     */
    Edit edit() {
        try {
            return EditFormat.read(content(ManifestRecord.EDIT));
        } catch (EditInput.Malformed e) {
            throw corruption(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Applies the current record's edit and returns the resulting version.
     *
     * @throws LogKVException.Corruption if the edit is invalid for the version
     */
    Version apply(Edit edit, Version version) {
        try {
            return version.apply(edit);
        } catch (IllegalStateException e) {
            throw corruption(String.valueOf(e.getMessage()));
        }
    }

    private EditInput content(int expectedKind) {
        if (kind() != expectedKind) {
            throw corruption(
                    "expected a record of kind " + expectedKind + ", found " + (kind() & 0xff));
        }
        return new EditInput(bytes, offset + ManifestRecord.BYTES_MIN, end);
    }

    /** Returns whether only zeros follow the end of the records. */
    boolean isBlankAfter() {
        return contentEnd() == end;
    }

    private boolean isRecordAfter() {
        int last = Math.min(contentEnd() - 1 - ManifestRecord.KIND, lastStart());
        for (int at = end + 1; at <= last; at++) {
            if (bytes[at + ManifestRecord.KIND] == ManifestRecord.EDIT && problemAt(at).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private int lastStart() {
        return bytes.length - ManifestRecord.BYTES_MIN;
    }

    /**
     * Returns the offset after which there are only zeros, or the end of the records if that is
     * later. Most of a manifest is unused space, so the search compares whole chunks.
     */
    private int contentEnd() {
        if (contentEnd < end) {
            contentEnd = findContentEnd();
        }
        return contentEnd;
    }

    private int findContentEnd() {
        int at = bytes.length;
        while (at - end >= ZEROS.length
                && Arrays.equals(bytes, at - ZEROS.length, at, ZEROS, 0, ZEROS.length)) {
            at -= ZEROS.length;
        }
        while (at > end && bytes[at - 1] == 0) {
            at--;
        }
        return at;
    }

    private LogKVException.Corruption corruption(String problem) {
        return new LogKVException.Corruption(file, offset, problem);
    }
}
