package dev.logkv.jcache;

import dev.logkv.jcache.Content.Stored;
import java.util.function.Supplier;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.EventType;
import javax.cache.expiry.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A locked key and its entry. All changes to one entry go through this class, which applies the
 * expiry policy and notifies the listeners. Not thread-safe.
 */
final class Slot<K, V> implements AutoCloseable {

    private final Entries<K, V> entries;
    private final Content content;
    private final K key;
    private final KeyClaims.Claim claim;
    private final StoredKey encoded;
    private final KeyLocks.Held lock;

    private boolean isLookedUp;
    private @Nullable Stored stored;

    /** The value that the lookup has decoded, until it is returned or the entry changes. */
    private @Nullable V decoded;

    /**
     * Whether an entry is stored under this key's bucket key but counts as absent, because it is
     * unreadable or belongs to another cache key.
     */
    private boolean isOccupied;

    /** The time to live that {@link #accessBeforeChange} got from the expiry policy, or null. */
    private @Nullable Duration accessed;

    /** The first failure of a synchronous listener, thrown on close. */
    private @Nullable CacheEntryListenerException failure;

    /** Locks a key, and takes over its claim. */
    Slot(Entries<K, V> entries, K key, KeyClaims.Claim claim) {
        this.entries = entries;
        this.content = entries.content();
        this.key = key;
        this.claim = claim;
        this.encoded = claim.encoded();
        this.lock = content.lock(encoded.id());
    }

    K key() {
        return key;
    }

    /**
     * Looks up the entry on first use. An expired entry that was kept for a listener is removed
     * here.
     */
    private @Nullable Stored stored() {
        return stored(true);
    }

    private @Nullable Stored stored(boolean checksValue) {
        if (!isLookedUp) {
            Stored found = content.find(encoded.id());
            isOccupied =
                    found != null
                            && !(entries.keys().owns(key, encoded, found.value())
                                    && (!checksValue || isReadable(found)));
            isLookedUp = true;
            stored = isOccupied ? null : found;
            if (stored != null && stored.hasExpired(now())) {
                delete(EventType.EXPIRED, stored);
            }
        }
        return stored;
    }

    private boolean isReadable(Stored found) {
        if (!entries.values().isUnreadableMiss()) {
            return true;
        }
        decoded = decode(found);
        return decoded != null;
    }

    boolean isPresent() {
        return stored(entries.values().mayBeOfAnotherRelease()) != null;
    }

    /** Returns a copy of the value, or null if the key is absent. */
    @Nullable V value() {
        Stored present = stored();
        if (present == null) {
            return null;
        }
        content.recordRead(encoded.id());
        V value = decoded == null ? decode(present) : decoded;
        decoded = null;
        return value;
    }

    private @Nullable V decode(Stored entry) {
        return entries.values().decode(key, encoded.unwrap(entry.value()));
    }

    byte[] encode(V value) {
        return entries.values().encode(key, value);
    }

    /**
     * Stores an {@linkplain #encode encoded} value.
     *
     * @return false if the value expired immediately or its key cannot be stored, so that the key
     *     is absent
     */
    boolean put(byte[] value) {
        if (!entries.keys().survivesStoring(key, encoded)) {
            return false;
        }
        Expiry expiry = entries.expiry();
        if (expiry.isEternal() && entries.listeners().isEmpty()) {
            write(value, Content.NEVER);
            return true;
        }
        // An unreadable old value counts as absent, but finding that out takes a costly decode.
        // Without listeners, it only decides whether the expiry for creation or for update applies,
        // so skip the decode until the cache has met an unreadable value.
        Stored old = stored(!entries.listeners().isEmpty() || entries.values().hasMissed());
        long now = now();
        long end = old == null ? Content.GONE : endOfUpdated(old, now);
        if (end == Content.GONE) {
            stored = null;
            old = null;
            end = expiry.ofCreated(now);
        }
        if (end <= now) {
            remove(EventType.EXPIRED);
            return false;
        }
        Stored written = write(value, end);
        tell(old == null ? EventType.CREATED : EventType.UPDATED, written, old);
        return true;
    }

    private long endOfUpdated(Stored old, long now) {
        return entries.expiry()
                .ofUpdated(
                        now,
                        () ->
                                accessed == null
                                        ? content.expiryMillis(encoded.id(), old)
                                        : Expiry.after(accessed, now));
    }

    private Stored write(byte[] value, long expiryMillis) {
        Stored written = new Stored(encoded.wrap(value), expiryMillis);
        try {
            entries.statistics()
                    .countEvictions(
                            content.put(encoded.id(), written.value(), expiryMillis, isKept()));
        } finally {
            claim.written(); // the entry may be stored although an eviction has failed
        }
        isLookedUp = true;
        isOccupied = false;
        stored = written;
        decoded = null;
        return written;
    }

    /** Removes the entry, and returns whether there was one. */
    boolean remove() {
        return remove(EventType.REMOVED);
    }

    private boolean remove(EventType reason) {
        Stored old = stored(entries.values().mayBeOfAnotherRelease());
        if (old != null) {
            delete(reason, old);
        } else if (isOccupied) {
            // Delete the unusable entry too. Another release of the application might be able to
            // read it, and would then see a removed value.
            discard();
        }
        return old != null;
    }

    private void delete(EventType reason, Stored old) {
        discard();
        tell(reason, null, old);
    }

    /** Removes the entry as an eviction does, without an event. */
    void discard() {
        content.delete(encoded.id());
        stored = null;
        isOccupied = false;
    }

    /** Applies the expiry policy after a read. */
    void access() {
        Duration duration = entries.expiry().ofAccessed();
        if (duration != null) {
            expireAfter(duration);
        }
    }

    /**
     * Like {@link #access}, for a read that is followed by a put or removal. The new time to live
     * is only remembered for the put, so that the entry is not written twice.
     */
    void accessBeforeChange() {
        accessed = entries.expiry().ofAccessed();
    }

    void expireAfter(Duration duration) {
        Stored present = stored();
        if (present == null) {
            return;
        }
        long now = now();
        long end = Expiry.after(duration, now);
        if (end <= now) {
            delete(EventType.EXPIRED, present);
        } else if (end != Content.NEVER || content.expiryMillis(encoded.id(), present) != end) {
            entries.statistics().countEvictions(content.renew(encoded.id(), end, isKept()));
            isLookedUp = false;
        }
    }

    private boolean isKept() {
        return entries.listeners().hear(EventType.EXPIRED);
    }

    private long now() {
        return entries.clock().millis();
    }

    private void tell(EventType type, @Nullable Stored value, @Nullable Stored old) {
        if (entries.listeners().hear(type)) {
            try {
                entries.listeners()
                        .tell(
                                new Event<>(
                                        entries.cache(), type, keyCopy(), copy(value), copy(old)));
            } catch (CacheEntryListenerException e) {
                failure = failure == null ? e : failure;
            }
        }
    }

    /**
     * Copies the key, because events outlive the call and the caller may then modify its key
     * object.
     */
    private K keyCopy() {
        try {
            return entries.keys().decode(encoded);
        } catch (CheckedCodec.Unreadable ignored) {
            return key; // the serialization filter may reject key classes
        }
    }

    private @Nullable Supplier<@Nullable V> copy(@Nullable Stored entry) {
        return entry == null ? null : () -> decode(entry);
    }

    /**
     * Unlocks the key.
     *
     * @throws CacheEntryListenerException if a synchronous listener has failed; the changes stay
     */
    @Override
    public void close() {
        lock.close();
        claim.close();
        if (failure != null) {
            throw failure;
        }
    }
}
