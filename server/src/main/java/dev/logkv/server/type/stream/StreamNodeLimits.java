package dev.logkv.server.type.stream;

/**
 * The size limits of a stream's nodes, the runs of consecutive entries that an approximate trim
 * removes as a unit. 0 means no limit. Thread-safe.
 */
public final class StreamNodeLimits {

    /**
     * The hard limit on a node's entries, regardless of the settings. It bounds the cost of
     * trimming part of a node, which deletes entries one by one.
     */
    private static final long ENTRIES_MAX = 10_000;

    private static final long TRIMMED_NODES_DEFAULT = 100;

    private volatile long entriesMax = 100;
    private volatile long bytesMax = 4096;

    public long entriesMax() {
        return entriesMax;
    }

    public void setEntriesMax(long entries) {
        entriesMax = entries;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public void setBytesMax(long bytes) {
        bytesMax = bytes;
    }

    /** Returns how many entries an approximate trim without a {@code LIMIT} removes at most. */
    long trimLimit() {
        return entriesMax == 0
                ? ENTRIES_MAX
                : TRIMMED_NODES_DEFAULT * Math.min(entriesMax, ENTRIES_MAX);
    }

    boolean allow(long entries, long bytes) {
        return entries <= ENTRIES_MAX
                && (entriesMax == 0 || entries <= entriesMax)
                && (bytesMax == 0 || bytes < bytesMax);
    }
}
