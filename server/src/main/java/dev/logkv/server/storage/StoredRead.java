package dev.logkv.server.storage;

import dev.logkv.Bucket;
import dev.logkv.Peek;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A point read of the store that a {@link ReadCache} keeps, or that is about to be made. */
public final class StoredRead {
    private final Bucket bucket;
    private final byte[] key;

    /** Null until it has been made. */
    private @Nullable Peek result;

    StoredRead(Bucket bucket, byte[] key) {
        this.bucket = bucket;
        this.key = key;
    }

    public byte[] key() {
        return key;
    }

    /** Returns whether a lookup has found that the read would wait for the disk. */
    public boolean isOnDisk() {
        return result != null && result.status() == Peek.Status.ON_DISK;
    }

    /** Brings the key's data into memory, and waits for it. Any thread may call this. */
    public void load() {
        var _ = bucket.read(key, _ -> Bytes.EMPTY);
    }

    boolean hasValue() {
        return result != null
                && (result.status() == Peek.Status.FOUND || result.status() == Peek.Status.ABSENT);
    }

    /** Returns null if the key is absent. */
    byte @Nullable [] value() {
        return Objects.requireNonNull(result).value();
    }

    void setResult(Peek peek) {
        result = peek;
    }
}
