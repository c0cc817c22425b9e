package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Spool;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the keys that have changed since they were last verified. Recent keys are held in a
 * set in memory, which removes duplicates; older keys are spilled to disk.
 *
 * <p>This class also tracks the large collections that need no complete comparison. Such a
 * collection was once found equal on both sides, and has since been changed only by single-key
 * commands that the target has acknowledged. Its key is called <i>trusted</i>, and only its length
 * and expiry time are compared.
 */
final class ChangedKeys implements AutoCloseable {
    private static final int BATCH_KEYS_MAX = 500;

    private final long heapBytesMax;
    private final Set<KeyName> latest = new LinkedHashSet<>();
    private final Spool spool = new Spool();
    private final DataInputStream spooled = new DataInputStream(new BufferedInputStream(spool));

    /** The command that returns the length of each trusted key. */
    private final Map<KeyName, Request> trusted = new HashMap<>();

    private long latestBytes;
    private long trustedBytes;
    private long spooledCount;

    /**
     * Creates an empty queue.
     *
     * @param heapBytesMax the heap limit, which applies separately to the queue and to the tracked
     *     collections
     */
    ChangedKeys(long heapBytesMax) {
        this.heapBytesMax = heapBytesMax;
    }

    long count() {
        return spooledCount + latest.size();
    }

    void add(KeyName key) {
        if (latest.add(key)) {
            latestBytes += key.heapBytes();
            if (latestBytes > heapBytesMax) {
                spill();
            }
        }
    }

    /** Removes the queued keys and visits them in batches. Keys added meanwhile stay queued. */
    void drain(Consumer<List<KeyName>> visitor) {
        spill();
        for (long left = spooledCount; left > 0; ) {
            List<KeyName> batch = new ArrayList<>();
            for (long bytes = 0;
                    left > 0 && batch.size() < BATCH_KEYS_MAX && bytes < Deployment.DUPLEX_BYTES;
                    left--) {
                batch.add(next());
                bytes += batch.getLast().heapBytes();
            }
            visitor.accept(batch);
        }
    }

    void trust(KeyName key, Request length) {
        if (trustedBytes < heapBytesMax && trusted.put(key, length) == null) {
            trustedBytes += key.heapBytes();
        }
    }

    /** Returns the command that reads a key's length if the key is trusted, or else null. */
    @Nullable Request trustedLength(KeyName key) {
        return trusted.get(key);
    }

    void distrust(KeyName key) {
        if (trusted.remove(key) != null) {
            trustedBytes -= key.heapBytes();
        }
    }

    /** Queues all trusted keys for a complete comparison. */
    void distrustAll() {
        trusted.keySet().forEach(this::add);
        trusted.clear();
        trustedBytes = 0;
    }

    private void spill() {
        ByteBuffer records = ByteBuffer.allocate(Math.toIntExact(latestBytes));
        latest.forEach(
                key -> records.putInt(key.database()).putInt(key.name().length).put(key.name()));
        spool.append(records.flip());
        spooledCount += latest.size();
        latest.clear();
        latestBytes = 0;
    }

    private KeyName next() {
        try {
            spooledCount--;
            return new KeyName(spooled.readInt(), spooled.readNBytes(spooled.readInt()));
        } catch (IOException e) {
            throw Spool.failure(e);
        }
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
