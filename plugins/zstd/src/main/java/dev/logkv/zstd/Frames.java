package dev.logkv.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads Zstandard frames, in pooled contexts. A frame omits what its table already
 * records: the magic number, the content size, the dictionary id and the checksum. Thread-safe.
 */
final class Frames {

    /** Zstandard's default level. */
    static final int LEVEL = 3;

    /** The level for short inputs without a dictionary, on which a higher one gains little. */
    private static final int FAST_LEVEL = 1;

    private static final int FAST_BYTES_MAX = 16 << 10;

    /** The length of a frame's header: its descriptor, and its window size. */
    private static final int HEADER_BYTES = 2;

    private static final int BLOCK_HEADER_BYTES = 3;

    // The sizes of the contexts. That of a compression context is its size after a block of 1 MiB.
    private static final long COMPRESSION_CONTEXT_BYTES = 1_280 << 10;
    private static final long DECOMPRESSION_CONTEXT_BYTES = 96 << 10;

    /** Only background threads compress, so a large machine needs no more contexts than this. */
    private static final int COMPRESSION_CONTEXTS_MAX = 16;

    private final AtomicLong nativeBytes = new AtomicLong();
    private final Runnable selfTest;
    private final ContextPool<ZstdCompressCtx> compression;
    private final ContextPool<Decompression> decompression;

    /**
     * Creates the pools.
     *
     * @param selfTest throws if the library does not work; see {@link SelfTest}
     */
    Frames(Runnable selfTest) {
        this.selfTest = selfTest;
        int slots = 2 * Runtime.getRuntime().availableProcessors();
        compression =
                new ContextPool<>(
                        Math.min(slots, COMPRESSION_CONTEXTS_MAX),
                        Frames::newCompressionContext,
                        ZstdCompressCtx::close,
                        COMPRESSION_CONTEXT_BYTES,
                        nativeBytes);
        decompression =
                new ContextPool<>(
                        slots,
                        Decompression::new,
                        Decompression::close,
                        DECOMPRESSION_CONTEXT_BYTES,
                        nativeBytes);
    }

    static ZstdCompressCtx newCompressionContext() {
        return new ZstdCompressCtx().setMagicless(true).setContentSize(false).setDictID(false);
    }

    static ZstdDecompressCtx newDecompressionContext() {
        return new ZstdDecompressCtx().setMagicless(true);
    }

    /**
     * Returns a frame with the same content that is a number of bytes longer. The added bytes are
     * zeros after the header: a dictionary id of up to two bytes, which means none, and empty raw
     * blocks of three bytes each (RFC 8878, section 3.1.1).
     *
     * @param start the offset in {@code bytes} of a result of {@link #compress}, which ends them
     */
    static byte[] padded(byte[] bytes, int start, int paddingBytes) {
        if (bytes[start] != 0) {
            throw new IllegalArgumentException("the frame's header has optional fields");
        }
        int blocks = start + HEADER_BYTES;
        byte[] longer = new byte[bytes.length + paddingBytes];
        System.arraycopy(bytes, 0, longer, 0, blocks);
        System.arraycopy(bytes, blocks, longer, blocks + paddingBytes, bytes.length - blocks);
        longer[start] = (byte) (paddingBytes % BLOCK_HEADER_BYTES); // the length of the id
        return longer;
    }

    /** Returns the count of native memory, to which dictionaries and trainings add theirs. */
    AtomicLong nativeBytes() {
        return nativeBytes;
    }

    /** See {@link dev.logkv.engine.base.compression.BlockCompressor#compress}. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    int compress(
            byte[] source, int sourceBytes, byte[] target, @Nullable ZstdDictCompress dictionary) {
        // The library throws an exception if the output may not fit.
        int bound = Math.toIntExact(Zstd.compressBound(sourceBytes));
        byte[] output = target.length >= bound ? target : new byte[bound];
        ZstdCompressCtx context = compression.take();
        int length;
        try {
            context.setLevel(
                    dictionary == null && sourceBytes <= FAST_BYTES_MAX ? FAST_LEVEL : LEVEL);
            if (dictionary != null) {
                context.loadDict(dictionary);
            }
            length = context.compressByteArray(output, 0, bound, source, 0, sourceBytes);
            if (dictionary != null) {
                context.loadDict((byte[]) null);
            }
        } catch (RuntimeException | Error e) {
            compression.discard(context);
            if (e instanceof ZstdException failure) {
                throw Allocations.unlessOutOfMemory(failure);
            }
            throw e;
        }
        compression.give(context);
        if (length > target.length) {
            return -1;
        }
        if (output != target) {
            System.arraycopy(output, 0, target, 0, length);
        }
        return length;
    }

    /** See {@link dev.logkv.engine.base.compression.BlockCompressor#decompress}. */
    void decompress(
            byte[] source,
            int sourceBytes,
            byte[] target,
            int targetBytes,
            Decompression.@Nullable Tables dictionary) {
        Decompression context = decompression.take();
        int length;
        try {
            length = context.run(source, sourceBytes, target, targetBytes, dictionary);
        } catch (ZstdException e) {
            decompression.discard(context);
            throw invalidFrame(Allocations.unlessOutOfMemory(e));
        } catch (RuntimeException e) {
            decompression.discard(context);
            throw libraryFailure(e);
        } catch (Error e) {
            decompression.discard(context);
            throw e;
        }
        decompression.give(context);
        if (length != targetBytes) {
            throw invalidFrame(
                    new IllegalArgumentException(
                            "the frame has " + length + " bytes, not " + targetBytes));
        }
    }

    /** Returns the exception for a refused frame, unless the library refuses valid ones too. */
    private RuntimeException invalidFrame(RuntimeException refusal) {
        try {
            selfTest.run();
        } catch (RuntimeException e) {
            throw libraryFailure(e);
        }
        return refusal;
    }

    /** Returns an error, because the engine would report an exception as corruption. */
    private static LinkageError libraryFailure(RuntimeException cause) {
        return new LinkageError("the Zstandard library does not work: " + cause, cause);
    }

    /**
     * Frees a dictionary that no call uses. A busy context that has it attaches another at once.
     */
    void free(Decompression.Tables dictionary) {
        dictionary.retire();
        decompression.update(Decompression::hasRetiredDictionary, idle -> idle.attach(null));
    }

    void trim() {
        compression.trim();
        decompression.trim();
    }
}
