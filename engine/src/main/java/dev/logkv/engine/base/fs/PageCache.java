package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/** Loads ranges of mapped files into the page cache with read calls, see {@link Directory#load}. */
final class PageCache {

    /** Maximum bytes per read call. Chunks that are already resident are skipped. */
    private static final int PIECE_BYTES = 64 << 10;

    /**
     * Whether this is Windows, which always reports pages as not resident. All count as resident
     * there, so they are read through the mapping.
     */
    static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

    private PageCache() {}

    /** See {@link Directory#isResident}. */
    static boolean isResident(MemorySegment mapping, long offset, long bytes) {
        return IS_WINDOWS || mapping.asSlice(offset, bytes).isLoaded();
    }

    /**
     * Loads a range of a file unless it is resident.
     *
     * <p>Uses a {@link RandomAccessFile}, which an interrupt does not close. It is opened for each
     * call: that is cheap compared with a disk read, and leaves no descriptor to manage or leak.
     * Windows never gets that far; there such a handle would forbid deleting or renaming the file.
     *
     * @param mapping the mapping of the whole file
     * @return whether any page was not resident; false if that is unknown
     */
    static boolean load(Path path, MemorySegment mapping, long offset, long bytes) {
        if (mapping.asSlice(offset, bytes).isLoaded() || IS_WINDOWS) {
            return false;
        }
        byte[] piece = new byte[(int) Math.min(bytes, PIECE_BYTES)];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (long done = 0; done < bytes; done += piece.length) {
                int count = (int) Math.min(bytes - done, piece.length);
                if (count == bytes || !mapping.asSlice(offset + done, count).isLoaded()) {
                    file.seek(offset + done);
                    file.read(piece, 0, count);
                }
            }
        } catch (IOException e) {
            // the access through the mapping reports the error
        }
        return true;
    }
}
