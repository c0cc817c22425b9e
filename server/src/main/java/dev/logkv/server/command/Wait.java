package dev.logkv.server.command;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Type;
import java.util.Map;

/**
 * What a blocked command waits for. It runs again as soon as one of its keys meets its condition.
 * Until then it keeps its place among the waiting clients, and its deadline.
 *
 * @param request the request to run when a key is ready: the original, or a copy in which relative
 *     arguments, such as the {@code $} of {@code XREAD}, are resolved
 * @param timeoutMillis 0 to wait forever
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Wait(Map<Key, Condition> conditions, byte[][] request, long timeoutMillis) {

    /** The estimated heap overhead of an awaited key. */
    public static final int KEY_BYTES = 448;

    /**
     * A predicate on a key that holds once the blocked command can reply, possibly with an error.
     * Equal conditions must give the same result for every key.
     */
    public interface Condition {

        /** Tests a key that exists, and changes nothing. */
        boolean isMetBy(Item item);

        default boolean isMetByAbsence() {
            return false;
        }
    }

    /** Met if the key exists with the given type. */
    record OfType(Type type) implements Condition {
        @Override
        public boolean isMetBy(Item item) {
            return item.type() == type;
        }
    }
}
