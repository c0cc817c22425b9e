package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/**
 * Encodes one manifest record: either the complete version at the start of a file, or an edit.
 * Format: docs/format/manifest.md.
 *
 * <pre>
 *  0  checksum  u32  CRC32C of store id, file number, offset and the rest of the record
 *  4  length    u32  of the entire record; zero is never valid
 *  8  kind      u8   version or edit
 *  9  ...            a version's next number; then the changes
 * </pre>
 *
 * The checksum covers the record's location, so a record from another file or offset is never
 * valid.
 */
final class ManifestRecord {

    static final int CHECKSUM = 0;
    static final int LENGTH = 4;
    static final int KIND = 8;

    /** Minimum size of a record. */
    static final int BYTES_MIN = KIND + 1;

    /** Kind of a record with a complete version. On disk: never renumber. */
    static final int VERSION = 1;

    /** Kind of a record with an edit. On disk: never renumber. */
    static final int EDIT = 2;

    private ManifestRecord() {}

    /** Returns the record of a version, without its checksum. */
    static byte[] of(Version version) {
        EditOutput out = begin(VERSION);
        VersionFormat.write(version, out);
        return end(out);
    }

    /** Returns the record of an edit, without its checksum. */
    static byte[] of(Edit edit) {
        EditOutput out = begin(EDIT);
        EditFormat.write(edit, out);
        return end(out);
    }

    private static EditOutput begin(int kind) {
        EditOutput out = new EditOutput();
        out.u32(0);
        out.u32(0);
        out.u8(kind);
        return out;
    }

    private static byte[] end(EditOutput out) {
        byte[] record = out.toBytes();
        MemorySegment.ofArray(record).set(Layouts.U32, LENGTH, record.length);
        return record;
    }

    /** Sets a record's checksum for the given file and offset. */
    static void seal(byte[] record, ManifestHeader header, long offset) {
        MemorySegment.ofArray(record)
                .set(Layouts.U32, CHECKSUM, checksum(header, offset, record, 0, record.length));
    }

    /** Returns the checksum of a record at the given file and offset. */
    static int checksum(ManifestHeader header, long offset, byte[] bytes, int from, int length) {
        byte[] place = new byte[4 * Long.BYTES];
        MemorySegment fields = MemorySegment.ofArray(place);
        fields.set(Layouts.U64, 0, header.storeId().getMostSignificantBits());
        fields.set(Layouts.U64, 8, header.storeId().getLeastSignificantBits());
        fields.set(Layouts.U64, 16, header.number());
        fields.set(Layouts.U64, 24, offset);
        CRC32C crc = new CRC32C();
        crc.update(place, 0, place.length);
        crc.update(bytes, from + LENGTH, length - LENGTH);
        return (int) crc.getValue();
    }
}
