package dev.logkv.engine.base.encoding;

import dev.logkv.LogKVException;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The common header at the start of every store file.
 *
 * <pre>
 *  0  magic          u64  "LOGKV" CR LF SUB: detects text-mode conversion, as in PNG
 *  8  kind           u16
 * 10  version        u16  of the kind's format
 * 12  headerBytes    u32  the whole header, checksum included
 * 16  storeId        2 x u64, most significant first
 * 32  fileNumber     u64
 * 40  ...                 kind-specific fields
 *  -  checksum       u32  CRC32C of all preceding bytes; the last four bytes of the header
 * </pre>
 *
 * The checksum is verified before the version, so that a flipped bit is never mistaken for a newer
 * format. Every future version must keep these fields and the position of the checksum.
 */
public final class Envelope {

    /** On disk: never change. */
    public static final long MAGIC = 0x1A0A0D564B474F4CL;

    /** The size of the common fields. On disk: never change. */
    public static final int BYTES = 40;

    /** Kind of a log segment. On disk: never renumber. */
    public static final short KIND_SEGMENT = 1;

    /** Kind of a table. On disk: never renumber. */
    public static final short KIND_TABLE = 2;

    /** Kind of the footer of a table. On disk: never renumber. */
    public static final short KIND_TABLE_FOOTER = 3;

    /** Kind of a manifest. On disk: never renumber. */
    public static final short KIND_MANIFEST = 4;

    /** Kind of a hold on the log. On disk: never renumber. */
    public static final short KIND_HOLD = 5;

    /** Kind of a backup. On disk: never renumber. */
    public static final short KIND_BACKUP = 6;

    /** Kind of the head of a backup repository. On disk: never renumber. */
    public static final short KIND_BACKUP_HEAD = 7;

    private static final int KIND = 8;
    private static final int VERSION = 10;
    private static final int HEADER_BYTES = 12;
    private static final int STORE_ID = 16;
    private static final int FILE_NUMBER = 32;

    /** Limits how much a corrupt length field can cause to be read. */
    private static final int HEADER_BYTES_MAX = 4096;

    private Envelope() {}

    /**
     * Writes the common fields. The caller writes the kind-specific fields from offset {@link
     * #BYTES} on, and then calls {@link #seal}.
     */
    public static void write(
            MemorySegment header,
            short kind,
            short version,
            int headerBytes,
            UUID storeId,
            long fileNumber) {
        header.set(Layouts.U64, 0, MAGIC);
        header.set(Layouts.U16, KIND, kind);
        header.set(Layouts.U16, VERSION, version);
        header.set(Layouts.U32, HEADER_BYTES, headerBytes);
        header.set(Layouts.U64, STORE_ID, storeId.getMostSignificantBits());
        header.set(Layouts.U64, STORE_ID + Long.BYTES, storeId.getLeastSignificantBits());
        header.set(Layouts.U64, FILE_NUMBER, fileNumber);
    }

    /** Writes the checksum of an otherwise complete header. */
    public static void seal(MemorySegment header, int headerBytes) {
        int checksumAt = headerBytes - Integer.BYTES;
        header.set(Layouts.U32, checksumAt, checksum(header, checksumAt));
    }

    /**
     * Validates the header at the start of a file.
     *
     * @param file the file name, for error messages
     * @param kind the expected kind
     * @param versionMax the newest supported format version
     * @param kindBytes the size of the whole header, which is the same in all supported versions
     * @param fileNumber the number in the file's name
     * @throws LogKVException.Corruption if the header is invalid or has another kind or number
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static void check(
            MemorySegment bytes,
            String file,
            short kind,
            int versionMax,
            int kindBytes,
            long fileNumber) {
        check(bytes, 0, file, kind, versionMax, kindBytes, fileNumber);
    }

    /**
     * Validates an envelope at any offset in a file.
     *
     * @param bytes the bytes from the start of the envelope
     * @param base the file offset of the envelope, for error messages
     */
    public static void check(
            MemorySegment bytes,
            long base,
            String file,
            short kind,
            int versionMax,
            int kindBytes,
            long fileNumber) {
        MappedReads.settled(() -> {
            checkMapped(bytes, base, file, kind, versionMax, kindBytes, fileNumber);
            return file;
        });
    }

    private static void checkMapped(
            MemorySegment bytes,
            long base,
            String file,
            short kind,
            int versionMax,
            int kindBytes,
            long fileNumber) {
        if (bytes.byteSize() < BYTES + Integer.BYTES) {
            throw new LogKVException.Corruption(
                    file, base + bytes.byteSize(), "the file ends within its header");
        }
        long magic = bytes.get(Layouts.U64, 0);
        if (magic != MAGIC) {
            throw new LogKVException.Corruption(
                    file, base, "expected magic %016x, found %016x".formatted(MAGIC, magic));
        }
        int headerBytes = bytes.get(Layouts.U32, HEADER_BYTES);
        if (headerBytes < BYTES + Integer.BYTES
                || headerBytes > HEADER_BYTES_MAX
                || headerBytes > bytes.byteSize()) {
            throw new LogKVException.Corruption(
                    file,
                    base + HEADER_BYTES,
                    "invalid header length of " + headerBytes + " bytes");
        }
        int checksumAt = headerBytes - Integer.BYTES;
        int expected = bytes.get(Layouts.U32, checksumAt);
        int actual = checksum(bytes, checksumAt);
        if (actual != expected) {
            throw new LogKVException.Corruption(
                    file,
                    base,
                    "checksum mismatch in the header: stored %08x, computed %08x"
                            .formatted(expected, actual));
        }
        short foundKind = bytes.get(Layouts.U16, KIND);
        if (foundKind != kind) {
            throw new LogKVException.Corruption(
                    file, base + KIND, "expected a file of kind " + kind + ", found " + foundKind);
        }
        int version = bytes.get(Layouts.U16, VERSION) & 0xffff;
        if (version > versionMax) {
            throw new LogKVException.UnsupportedFormat(file, version, versionMax);
        }
        if (headerBytes != kindBytes) {
            throw new LogKVException.Corruption(
                    file,
                    base + HEADER_BYTES,
                    "header of %s bytes, expected %s".formatted(headerBytes, kindBytes));
        }
        long foundNumber = bytes.get(Layouts.U64, FILE_NUMBER);
        if (foundNumber != fileNumber) {
            throw new LogKVException.Corruption(
                    file,
                    base + FILE_NUMBER,
                    "expected file number " + fileNumber + ", found " + foundNumber);
        }
    }

    /**
     * Returns whether the bytes start with an intact header of any kind and number. A torn write
     * never produces one.
     */
    public static boolean isIntact(MemorySegment bytes) {
        return MappedReads.settled(() -> hasCompleteHeader(bytes));
    }

    private static boolean hasCompleteHeader(MemorySegment bytes) {
        if (bytes.byteSize() < BYTES + Integer.BYTES || bytes.get(Layouts.U64, 0) != MAGIC) {
            return false;
        }
        int headerBytes = bytes.get(Layouts.U32, HEADER_BYTES);
        int checksumAt = headerBytes - Integer.BYTES;
        return headerBytes >= BYTES + Integer.BYTES
                && headerBytes <= HEADER_BYTES_MAX
                && headerBytes <= bytes.byteSize()
                && bytes.get(Layouts.U32, checksumAt) == checksum(bytes, checksumAt);
    }

    /**
     * Returns whether a header has the magic number and the given kind. It need not have been
     * validated.
     *
     * @param header at least {@link #BYTES} bytes
     */
    public static boolean isOfKind(MemorySegment header, short kind) {
        return header.get(Layouts.U64, 0) == MAGIC && header.get(Layouts.U16, KIND) == kind;
    }

    /** Returns the format version of a validated header. */
    public static int version(MemorySegment header) {
        return header.get(Layouts.U16, VERSION) & 0xffff;
    }

    /** Returns the file number of a header, which need not have been validated. */
    public static long fileNumber(MemorySegment header) {
        return header.get(Layouts.U64, FILE_NUMBER);
    }

    /** Returns the store id of a validated header. */
    public static UUID storeId(MemorySegment header) {
        return new UUID(
                header.get(Layouts.U64, STORE_ID), header.get(Layouts.U64, STORE_ID + Long.BYTES));
    }

    /** Returns the checksum of the first bytes of a header. */
    public static int checksum(MemorySegment header, int bytes) {
        // Copy first: CRC32C over the mapping of a truncated file crashes the JVM.
        byte[] copy = new byte[bytes];
        MemorySegment.copy(header, Layouts.U8, 0, copy, 0, bytes);
        CRC32C crc = new CRC32C();
        crc.update(copy, 0, bytes);
        return (int) crc.getValue();
    }
}
