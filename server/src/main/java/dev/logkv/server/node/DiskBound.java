package dev.logkv.server.node;

import dev.logkv.server.keyspace.EvictionPolicy;
import java.util.concurrent.atomic.AtomicLong;

/** A server's limit on disk space, and its eviction policy. Thread-safe. */
public final class DiskBound {
    private final long bytesMax;
    private final AtomicLong liveBytes = new AtomicLong();
    private volatile EvictionPolicy policy = EvictionPolicy.NOEVICTION;

    /** Creates a limit of {@code bytesMax} bytes; 0 means unlimited. */
    public DiskBound(long bytesMax, EvictionPolicy policy) {
        this.bytesMax = bytesMax;
        setPolicy(policy);
    }

    /** Returns the limit in bytes, or 0 if there is none. */
    public long bytesMax() {
        return bytesMax;
    }

    public EvictionPolicy policy() {
        return policy;
    }

    /**
     * Sets the eviction policy.
     *
     * @throws IllegalArgumentException if the policy evicts keys, but there is no disk limit
     */
    public void setPolicy(EvictionPolicy newPolicy) {
        if (bytesMax == 0 && newPolicy != EvictionPolicy.NOEVICTION) {
            throw new IllegalArgumentException(
                    "keys are never evicted without a disk limit; start the server with --max-disk");
        }
        policy = newPolicy;
    }

    /**
     * Returns the size of the live data in the stores that this server writes to, as last measured.
     */
    public long liveBytes() {
        return liveBytes.get();
    }

    public void addLiveBytes(long bytes) {
        liveBytes.addAndGet(bytes);
    }
}
