package dev.logkv.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Trains a dictionary. The samples are copied to native memory, because the library would otherwise
 * pin an array, which can block the garbage collector for the whole training.
 */
final class Training {

    /** The size of the trainer's frequency tables and contexts. */
    private static final long WORKSPACE_BYTES = 11 << 20;

    private Training() {}

    /** Returns a dictionary in Zstandard's format, or null if the samples give none. */
    static byte @Nullable [] run(List<byte[]> samples, int bytesMax, AtomicLong nativeBytes) {
        int[] sizes = samples.stream().mapToInt(sample -> sample.length).toArray();
        long sampleBytes = samples.stream().mapToLong(sample -> sample.length).sum();
        long bytes = WORKSPACE_BYTES + sampleBytes + bytesMax;
        nativeBytes.addAndGet(bytes);
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer source = arena.allocate(sampleBytes).asByteBuffer();
            samples.forEach(source::put);
            ByteBuffer target = arena.allocate(bytesMax).asByteBuffer();
            long length = Zstd.trainFromBufferDirect(source.clear(), sizes, target, false);
            if (Zstd.isError(length)) {
                return null;
            }
            byte[] content = new byte[Math.toIntExact(length)];
            target.get(0, content);
            return content;
        } catch (ZstdException unsuitableSamples) {
            return null;
        } finally {
            nativeBytes.addAndGet(-bytes);
        }
    }
}
