package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.zip.CRC32C;

/** The bytes of a store's file. Engine threads only. */
@FunctionalInterface
public interface ByteSource {
    /**
     * Reads a range.
     *
     * @throws LogKVException.Corruption if the file ends within it
     */
    byte[] read(long offset, int bytes) throws IOException;

    static ByteSource of(StoreFile file) {
        return (offset, bytes) -> {
            byte[] content = new byte[bytes];
            long count = file.read(offset, MemorySegment.ofArray(content));
            if (count < bytes) {
                String problem =
                        String.format(
                                Locale.ROOT,
                                "unexpected end of file; expected %,d bytes",
                                offset + bytes);
                throw new LogKVException.Corruption(file.name(), offset + count, problem);
            }
            return content;
        };
    }

    /**
     * Reads the first {@code recorded.bytes()} bytes, and throws unless they have the recorded
     * checksum.
     */
    default void check(StoredFile recorded) throws IOException {
        CRC32C checksum = new CRC32C();
        for (long at = 0; at < recorded.bytes(); at += Chunk.BYTES_MAX) {
            checksum.update(read(at, Chunk.bytesAt(at, recorded.bytes())));
        }
        if ((int) checksum.getValue() != recorded.checksum()) {
            throw Reports.wrongChecksum(recorded.name(), recorded.bytes());
        }
    }
}
