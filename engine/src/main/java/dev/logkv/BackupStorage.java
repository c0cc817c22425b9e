package dev.logkv;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An object store for a {@linkplain Backup#in(BackupStorage) backup repository}. The module {@code
 * logkv-s3} has one for S3.
 *
 * <p>An implementation is thread-safe and strongly consistent: a change is atomic, and is durable
 * and visible to all reads and listings once its call returns. It retries transient failures
 * itself, and limits the time of each call. A change that throws may still take effect, even later.
 *
 * <p>Names are ASCII, with {@code /} between levels. Objects have about 4 MiB at most, except for
 * the metadata of a very large store. Neither side modifies an array that it has passed to the
 * other.
 */
public interface BackupStorage {

    /**
     * The storage did not answer, or reported a failure that will pass. A restore waits and repeats
     * such a call.
     */
    final class Unavailable extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Returns the URL of this storage, without secrets. It identifies the repository in messages
     * and in a store's holds.
     */
    String location();

    /** Creates or replaces an object. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Creates an object unless it exists. Of several concurrent calls, only one creates it.
     *
     * @return false if it exists, which may be due to an earlier attempt of this call
     */
    boolean putIfAbsent(String name, byte[] content) throws IOException;

    /**
     * Reads a range of an object.
     *
     * @param bytesMax at least 1; fewer bytes are returned only if the object ends
     * @return null if there is no such object
     */
    byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException;

    /**
     * Returns the full names and the sizes of all objects whose names start with a prefix. Names
     * with a {@code /} after the prefix are cut off behind it, and have the size 0. So has an
     * object that cannot be read because it is archived.
     */
    SortedMap<String, Long> list(String prefix) throws IOException;

    /**
     * Passes the same objects to a visitor, in any order. A storage with paged listings overrides
     * this, so that only one page is in memory.
     */
    default void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        list(prefix).forEach(visitor::accept);
    }

    /**
     * Returns those of the same objects whose names are greater than a name. A storage overrides
     * this if it can skip the others.
     */
    default SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        return new TreeMap<>(list(prefix)).tailMap(name + '\0');
    }

    /**
     * Creates or replaces an object with the content of another, without transferring it.
     *
     * @return false if the storage cannot do that, or the source is missing
     */
    default boolean copy(String source, String name) throws IOException {
        return false;
    }

    /** Deletes those of the named objects that exist, in any order. */
    void delete(List<String> names) throws IOException;
}
