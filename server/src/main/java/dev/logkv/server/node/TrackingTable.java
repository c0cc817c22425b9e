package dev.logkv.server.node;

import dev.logkv.server.storage.Bytes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;

/**
 * The key names that clients may have cached, with the ids of those clients. As in Redis, a name
 * stands for its key in every database. The ids of closed connections stay until the name is
 * removed.
 */
public final class TrackingTable {

    // The estimated heap overhead of a name and of each of its readers.
    private static final int KEY_BYTES = 192;
    private static final int READER_BYTES = 64;

    private final long bytesMax;
    private LinkedHashMap<Bytes, Set<Long>> readers = new LinkedHashMap<>();
    private long keysMax = 1_000_000;
    private long items;
    private long bytes;

    TrackingTable(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public int keys() {
        return readers.size();
    }

    /** Returns the number of pairs of a name and a reader. */
    public long items() {
        return items;
    }

    public long keysMax() {
        return keysMax;
    }

    /** Sets the limit for the number of names; with 0, only their memory is limited. */
    public void setKeysMax(long keys) {
        keysMax = keys;
    }

    void add(byte[] name, long reader) {
        Set<Long> ids = readers.computeIfAbsent(new Bytes(name), _ -> new HashSet<>(2));
        bytes += ids.isEmpty() ? KEY_BYTES + name.length : 0;
        if (ids.add(reader)) {
            items++;
            bytes += READER_BYTES;
        }
    }

    /** Forgets a name and returns its readers. */
    Set<Long> remove(byte[] name) {
        Set<Long> ids = readers.remove(new Bytes(name));
        if (ids == null) {
            return Set.of();
        }
        items -= ids.size();
        bytes -= KEY_BYTES + name.length + (long) READER_BYTES * ids.size();
        return ids;
    }

    boolean exceedsLimit() {
        return bytes > bytesMax || (keysMax > 0 && readers.size() > keysMax);
    }

    byte[] oldest() {
        return readers.sequencedKeySet().getFirst().array();
    }

    void clear() {
        readers = new LinkedHashMap<>();
        items = 0;
        bytes = 0;
    }
}
