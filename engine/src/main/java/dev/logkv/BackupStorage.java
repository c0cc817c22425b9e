package dev.logkv;

import java.io.IOException;
import java.time.Duration;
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
     * Thrown if the storage does not answer, or reports a transient failure. A restore waits, and
     * then retries the call.
     */
    final class Unavailable extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Thrown if the storage refuses a write for lack of space, or because of a quota. A backup then
     * deletes the expired backups and unfinished uploads, and tries again.
     */
    final class Full extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public Full(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Returns the URL of this storage, without secrets. It identifies the repository in messages
     * and in the hold files that make a store retain its log for backups.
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
     * Returns the full names and the sizes of all objects whose names start with a prefix. A name
     * with another {@code /} after the prefix is truncated after that slash, like a subdirectory,
     * and has size 0. An archived object that cannot be read also has size 0.
     */
    SortedMap<String, Long> list(String prefix) throws IOException;

    /**
     * Passes the results of {@link #list(String)} to a visitor, in any order. A storage with paged
     * listings overrides this, so that only one page is in memory.
     */
    default void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        list(prefix).forEach(visitor::accept);
    }

    /**
     * Returns the results of {@link #list(String)} whose names sort after {@code name}. A storage
     * should override this if it can start a listing at a name.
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

    /**
     * Returns how long ago an object was written, by the storage's own clock, or zero if that is
     * unknown. A store that replaces a lost one waits until the repository has been idle for 90
     * seconds. With the default, it must run for that long itself before its backup begins.
     */
    default Duration age(String name) throws IOException {
        return Duration.ZERO;
    }

    /** Deletes the named objects, in any order. Missing objects are ignored. */
    void delete(List<String> names) throws IOException;
}
