package dev.logkv.server.command;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Type;
import java.util.Map;

/**
 * What a blocked command waits for. It runs again as soon as one of its keys meets its condition.
 * Until then it keeps its place among the waiting clients, and its deadline.
 *
 * @param request what runs then: the command's own request, or a copy in which the arguments that
 *     refer to the start of the wait are resolved
 * @param timeoutMillis 0 to wait forever
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Wait(Map<Key, Condition> conditions, byte[][] request, long timeoutMillis) {

    /** The estimated heap overhead of an awaited key. */
    public static final int KEY_BYTES = 448;

    /**
     * A state of a key in which a command has a reply, which may be an error. Conditions that are
     * equal are met by the same states.
     */
    public interface Condition {

        /** Tests a key that exists, and changes nothing. */
        boolean isMetBy(Item item);

        default boolean isMetByAbsence() {
            return false;
        }
    }

    /** The key has a type. */
    record OfType(Type type) implements Condition {
        @Override
        public boolean isMetBy(Item item) {
            return item.type() == type;
        }
    }
}
