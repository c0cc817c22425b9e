package dev.logkv.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Compresses and decompresses one frame, with the calls and settings of {@link Frames}. */
final class SelfTest {

    /** The input. It is also the dictionary, so that the frame must refer to the dictionary. */
    private static final byte[] TEXT =
            "A frame that is compressed with a dictionary, and then decompressed again."
                    .getBytes(StandardCharsets.US_ASCII);

    private SelfTest() {}

    /**
     * Runs the test.
     *
     * @throws LinkageError if the library lacks a function
     * @throws RuntimeException if the library fails, or returns other bytes
     */
    static void run() {
        byte[] frame = new byte[Math.toIntExact(Zstd.compressBound(TEXT.length))];
        byte[] output = new byte[TEXT.length];
        try (ZstdDictCompress writing =
                        Allocations.run(() -> new ZstdDictCompress(TEXT, Frames.LEVEL));
                ZstdDictDecompress reading = Allocations.run(() -> new ZstdDictDecompress(TEXT));
                ZstdCompressCtx compression = Allocations.run(Frames::newCompressionContext);
                ZstdDecompressCtx decompression =
                        Allocations.run(Frames::newDecompressionContext)) {
            compression.setLevel(Frames.LEVEL).loadDict(writing);
            int bytes = compression.compressByteArray(frame, 0, frame.length, TEXT, 0, TEXT.length);
            compression.loadDict((byte[]) null);
            decompression.loadDict(reading);
            decompression.decompressByteArray(output, 0, output.length, frame, 0, bytes);
            decompression.loadDict((byte[]) null);
        } catch (ZstdException e) {
            throw Allocations.unlessOutOfMemory(e);
        }
        if (!Arrays.equals(output, TEXT)) {
            throw new IllegalStateException("a test frame was decompressed to other bytes");
        }
    }
}
