package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a compression dictionary, which precedes the pieces that use it. It is stored
 * twice, because its loss would make all those pieces unreadable.
 *
 * <pre>
 * section := copy, copy
 * copy    := content bytes u32, CRC32C of the content u32, content
 * </pre>
 */
public final class DictionarySection {

    /** The longest content. This limit is part of the file format, and must never be lowered. */
    public static final int CONTENT_BYTES_MAX = 64 << 10;

    /** The unit in which disks and file systems lose data. */
    private static final int PAGE_BYTES = 4 << 10;

    private static final int CHECKSUM = Integer.BYTES;
    public static final int HEADER_BYTES = 2 * Integer.BYTES;

    private DictionarySection() {}

    /** Returns the length of the section of a dictionary. */
    public static int bytes(int contentBytes) {
        return 2 * (HEADER_BYTES + contentBytes);
    }

    /**
     * Returns by how many bytes to pad a dictionary, so that its second copy begins a page. The
     * loss of one page then leaves a copy intact.
     *
     * @param offset the offset of the section in the file
     */
    public static int paddingBytes(long offset, int contentBytes) {
        return Math.floorMod(-(offset + HEADER_BYTES + contentBytes), PAGE_BYTES);
    }

    public static void write(FileOutput output, byte[] content) throws IOException {
        if (content.length == 0 || content.length > CONTENT_BYTES_MAX) {
            throw new IllegalStateException("a dictionary has " + content.length + " bytes");
        }
        byte[] copy = new byte[HEADER_BYTES + content.length];
        Bounds.wrap(copy).putInt(content.length).putInt(StoredChecksum.of(content)).put(content);
        output.append(copy);
        output.append(copy);
    }

    /** Returns how many bytes {@link #load} accesses if the first copy is intact. */
    public static long firstCopyBytes(MemorySegment file, long offset) {
        int length = offset <= file.byteSize() - HEADER_BYTES ? file.get(Layouts.U32, offset) : 0;
        return fits(file, offset, length) ? HEADER_BYTES + length : 0;
    }

    /** Loads the dictionary at an offset, or throws {@link LogKVException.Corruption}. */
    public static Dictionary load(
            MemorySegment file, long offset, String name, DictionaryCompressor compressor) {
        byte[] content = read(file, offset);
        if (content == null) {
            throw lost(name, offset);
        }
        try {
            return compressor.load(content, false);
        } catch (RuntimeException e) {
            throw new LogKVException.Corruption(
                    name, offset, "a compression dictionary is invalid");
        }
    }

    /** Returns the content of an intact copy, or null if the offset has no readable section. */
    private static byte @Nullable [] read(MemorySegment file, long offset) {
        int stated = (int) firstCopyBytes(file, offset) - HEADER_BYTES;
        byte[] content = copyAt(file, offset, stated);
        // The first copy's length may be the corrupt part. The second copy states a length that
        // matches its distance from the first.
        for (int length = 1; content == null && length <= CONTENT_BYTES_MAX; length++) {
            content = copyAt(file, offset + HEADER_BYTES + length, length);
        }
        MappedReads.settle();
        return content;
    }

    /** Returns the end of the readable section at an offset, or else that offset. */
    public static long end(MemorySegment file, long offset) {
        byte[] content = read(file, offset);
        return content == null ? offset : offset + bytes(content.length);
    }

    /**
     * Verifies both copies of the section that fills a gap before a piece.
     *
     * @throws LogKVException.Corruption if either is corrupt
     */
    public static void check(MemorySegment file, long from, long to, String name) {
        int length = Math.clamp((to - from) / 2 - HEADER_BYTES, 0, CONTENT_BYTES_MAX);
        if (length == 0 || bytes(length) != to - from) {
            throw new LogKVException.Corruption(
                    name, from, "a piece does not start at the expected offset");
        }
        long second = from + HEADER_BYTES + length;
        boolean isFirstIntact = copyAt(file, from, length) != null;
        boolean isSecondIntact = copyAt(file, second, length) != null;
        MappedReads.settle();
        if (!isFirstIntact && !isSecondIntact) {
            throw lost(name, from);
        }
        if (!isFirstIntact || !isSecondIntact) {
            throw new LogKVException.Corruption(
                    name,
                    isFirstIntact ? second : from,
                    "checksum mismatch in one of the two copies of a compression dictionary");
        }
    }

    private static LogKVException.Corruption lost(String name, long offset) {
        return new LogKVException.Corruption(
                name, offset, "checksum mismatch in both copies of a compression dictionary");
    }

    private static byte @Nullable [] copyAt(MemorySegment file, long offset, int length) {
        if (!fits(file, offset, length) || file.get(Layouts.U32, offset) != length) {
            return null;
        }
        byte[] content = Bytes.copy(file, offset + HEADER_BYTES, length);
        return StoredChecksum.of(content) == file.get(Layouts.U32, offset + CHECKSUM)
                ? content
                : null;
    }

    private static boolean fits(MemorySegment file, long offset, long length) {
        return length > 0
                && length <= CONTENT_BYTES_MAX
                && offset <= file.byteSize() - HEADER_BYTES - length;
    }
}
