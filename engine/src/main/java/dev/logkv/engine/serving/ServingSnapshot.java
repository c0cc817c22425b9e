package dev.logkv.engine.serving;

import dev.logkv.Bucket;
import dev.logkv.Snapshot;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The methods that every {@link Snapshot} has for the server. */
public interface ServingSnapshot extends Snapshot {

    /** Looks up several keys without waiting for the disk; see {@link ServingBucket#peekAll}. */
    List<Peek> peekAll(Bucket bucket, List<byte[]> keys, int valueBytesMax);

    /**
     * Reads a value that is live at an instant; see {@link ServingBucket#read(byte[], Instant,
     * Function)}.
     */
    <R extends @Nullable Object> @Nullable R read(
            Bucket bucket,
            byte[] key,
            Instant liveAt,
            Function<? super MemorySegment, ? extends R> reader);
}
