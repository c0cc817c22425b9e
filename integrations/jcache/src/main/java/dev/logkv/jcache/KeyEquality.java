package dev.logkv.jcache;

import dev.logkv.jcache.Content.Stored;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Detects key classes whose {@code equals} disagrees with their {@link CanonicalForm}, and logs a
 * warning. A key's <i>id</i> is the digest of that form, under which its entry is stored, so two
 * keys should have the same id exactly if they are equal. Thread-safe.
 */
final class KeyEquality {

    private static final int RECENT_KEYS = 1024;

    private final Content content;
    private final Function<StoredKey, Object> decoder;
    private final OneWarning warning = new OneWarning();

    /**
     * The ids of recently used keys by the keys' hash codes, least recently used first. Guarded by
     * this.
     */
    private final LinkedHashMap<Integer, byte[]> recent = new LinkedHashMap<>();

    KeyEquality(Content content, Function<StoredKey, Object> decoder) {
        this.content = content;
        this.decoder = decoder;
    }

    /**
     * Returns the stored key to use for {@code key}, normally {@code encoded}. If an equal key was
     * used recently and has an entry under a different id, the result has that id, so that both
     * keys share the entry.
     */
    StoredKey unify(Object key, int hash, StoredKey encoded) {
        byte[] other = remember(hash, encoded.id());
        Stored found = Arrays.equals(other, encoded.id()) ? null : content.find(other);
        if (found == null
                || compare(key, () -> decoder.apply(StoredKey.read(other, found.value())))
                        != Outcome.EQUAL) {
            return encoded;
        }
        remember(hash, other);
        warn(key, "ignores a serialized field, so equal keys can be two entries");
        return new StoredKey(other, encoded.bytes(), encoded.isComplete());
    }

    /**
     * Records the id for a hash code. Returns the id recorded before, or {@code id} if there was
     * none.
     */
    private synchronized byte[] remember(int hash, byte[] id) {
        byte[] previous = recent.putLast(hash, id);
        if (recent.size() > RECENT_KEYS) {
            recent.pollFirstEntry();
        }
        return previous == null ? id : previous;
    }

    /** Whether a key equals the stored key that has the same id. */
    boolean matches(Object key, Supplier<Object> stored) {
        Outcome outcome = compare(key, stored);
        if (outcome == Outcome.DIFFERENT) {
            warn(
                    key,
                    "depends on more than their serialized fields, so their entries are not found");
        } else if (outcome == Outcome.UNKNOWN) {
            warn(
                    key,
                    "cannot be called on a deserialized copy, so equal keys can miss (does "
                            + LogKVCachingProvider.SERIAL_FILTER
                            + " allow them?)");
        }
        return outcome == Outcome.EQUAL;
    }

    private enum Outcome {
        EQUAL,
        DIFFERENT,
        UNKNOWN
    }

    private Outcome compare(Object key, Supplier<Object> other) {
        try {
            return Objects.deepEquals(key, other.get()) ? Outcome.EQUAL : Outcome.DIFFERENT;
        } catch (RuntimeException ignored) {
            return Outcome.UNKNOWN;
        }
    }

    /**
     * Logs a problem with a key's class. Hibernate's keys are exempt: their {@code equals} compares
     * cached hash codes, which may differ for keys stored before a restart.
     */
    private void warn(Object key, String problem) {
        if (!Hibernate.owns(key.getClass())) {
            warning.log(
                    ("the cache %s has keys of type %s, whose equals %s: use an id as the key,"
                                    + " or give the cache a key codec with LogKVConfiguration")
                            .formatted(content.bucket().name(), key.getClass().getName(), problem));
        }
    }
}
