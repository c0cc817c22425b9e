package dev.logkv.server.node;

import dev.logkv.server.keyspace.EvictionPolicy;
import java.util.concurrent.atomic.AtomicLong;

/** A server's limit on disk space, and its eviction policy. Thread-safe. */
public final class DiskBound {
    private final long bytesMax;
    private final AtomicLong liveBytes = new AtomicLong();
    private volatile EvictionPolicy policy = EvictionPolicy.NOEVICTION;

    /** Takes 0 for no limit. */
    public DiskBound(long bytesMax, EvictionPolicy policy) {
        this.bytesMax = bytesMax;
        setPolicy(policy);
    }

    /** Returns 0 if there is no limit. */
    public long bytesMax() {
        return bytesMax;
    }

    public EvictionPolicy policy() {
        return policy;
    }

    /** Throws {@link IllegalArgumentException} for a policy that could have no effect. */
    public void setPolicy(EvictionPolicy newPolicy) {
        if (bytesMax == 0 && newPolicy != EvictionPolicy.NOEVICTION) {
            throw new IllegalArgumentException(
                    "keys are never evicted without a disk limit; start the server with --max-disk");
        }
        policy = newPolicy;
    }

    /** Returns the live data of the stores that this server writes to, as last measured. */
    public long liveBytes() {
        return liveBytes.get();
    }

    public void addLiveBytes(long bytes) {
        liveBytes.addAndGet(bytes);
    }
}
