package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.log.LogPosition;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/** Encodes and decodes a hold file. See docs/format/hold.md. */
final class HoldFormat {

    /** Bytes of the file. On disk: never change. */
    static final int BYTES = 116;

    /** Newest version that this release reads, and the one that it writes. */
    static final short VERSION = 1;

    /** The file number in the common header; hold files are not numbered. */
    private static final long NO_NUMBER = 0;

    private static final int BRANCH = 40;
    private static final int SEGMENT = 56;
    private static final int OFFSET = 64;
    private static final int NEXT_SEQUENCE = 72;
    private static final int BYTES_MAX = 80;
    private static final int AGE_MILLIS_MAX = 88;
    private static final int CREATED_MILLIS = 96;
    private static final int MOVED_MILLIS = 104;

    private HoldFormat() {}

    static byte[] toBytes(Hold hold) {
        byte[] file = new byte[BYTES];
        MemorySegment bytes = MemorySegment.ofArray(file);
        Envelope.write(bytes, Envelope.KIND_HOLD, VERSION, BYTES, hold.storeId(), NO_NUMBER);
        bytes.set(Layouts.U64, BRANCH, hold.branch().getMostSignificantBits());
        bytes.set(Layouts.U64, BRANCH + Long.BYTES, hold.branch().getLeastSignificantBits());
        bytes.set(Layouts.U64, SEGMENT, hold.from().segment());
        bytes.set(Layouts.U64, OFFSET, hold.from().offset());
        bytes.set(Layouts.U64, NEXT_SEQUENCE, hold.from().nextSequence());
        bytes.set(Layouts.U64, BYTES_MAX, hold.bytesMax());
        bytes.set(Layouts.U64, AGE_MILLIS_MAX, hold.ageMillisMax());
        bytes.set(Layouts.U64, CREATED_MILLIS, hold.createdMillis());
        bytes.set(Layouts.U64, MOVED_MILLIS, hold.movedMillis());
        Envelope.seal(bytes, BYTES);
        return file;
    }

    /**
     * Validates and decodes the content of a hold file.
     *
     * @throws LogKVException.Corruption if it is not a valid hold
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    static Hold read(MemorySegment bytes, String file, String name) {
        Envelope.check(bytes, file, Envelope.KIND_HOLD, VERSION, BYTES, NO_NUMBER);
        if (bytes.get(Layouts.U64, BYTES_MAX) < 0 || bytes.get(Layouts.U64, AGE_MILLIS_MAX) < 0) {
            throw new LogKVException.Corruption(
                    file, BYTES_MAX, "the hold's size or age limit is negative");
        }
        return new Hold(
                name,
                Envelope.storeId(bytes),
                new UUID(
                        bytes.get(Layouts.U64, BRANCH),
                        bytes.get(Layouts.U64, BRANCH + Long.BYTES)),
                new LogPosition(
                        bytes.get(Layouts.U64, SEGMENT),
                        bytes.get(Layouts.U64, OFFSET),
                        bytes.get(Layouts.U64, NEXT_SEQUENCE)),
                bytes.get(Layouts.U64, BYTES_MAX),
                bytes.get(Layouts.U64, AGE_MILLIS_MAX),
                bytes.get(Layouts.U64, CREATED_MILLIS),
                bytes.get(Layouts.U64, MOVED_MILLIS));
    }
}
