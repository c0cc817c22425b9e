package dev.logkv.server.type.generic;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.string.StringValue;
import org.jspecify.annotations.Nullable;

/**
 * A {@code BY} or {@code GET} pattern of {@code SORT}. Replacing the first {@code *} with an
 * element gives a key name: {@code weight_*} reads a string, and {@code user_*->age} reads a hash
 * field. The pattern {@code #} stands for the element itself.
 */
final class SortPattern {
    static final SortPattern ELEMENT = new SortPattern(Text.bytes("#"));

    private final boolean isElement;

    /** What precedes the {@code *}, or null if there is none. */
    private final byte @Nullable [] prefix;

    private final byte[] suffix;
    private final byte @Nullable [] field;

    SortPattern(byte[] pattern) {
        String text = Text.of(pattern);
        int star = text.indexOf('*');
        int arrow = text.indexOf("->", star + 1);
        boolean hasField = arrow >= 0 && arrow + 2 < text.length();
        isElement = text.equals("#");
        prefix = star < 0 ? null : Text.bytes(text.substring(0, star));
        suffix = Text.bytes(text.substring(star + 1, hasField ? arrow : text.length()));
        field = hasField ? Text.bytes(text.substring(arrow + 2)) : null;
    }

    boolean namesKeys() {
        return prefix != null;
    }

    /**
     * Returns whether every key that this pattern can produce is in the same hash slot as {@code
     * key}.
     */
    boolean staysInSlotOf(byte[] key) {
        return prefix == null || (Slots.hasTag(prefix) && Slots.of(prefix) == Slots.of(key));
    }

    /** Returns the value for an element, or null if it is missing or in a key of another type. */
    byte @Nullable [] lookUp(Call call, byte[] element) {
        if (prefix == null) {
            return isElement ? element : null;
        }
        Item item = call.database().item(Bytes.concat(Bytes.concat(prefix, element), suffix));
        if (item.type() != (field == null ? Type.STRING : Type.HASH)) {
            return null;
        }
        if (field == null) {
            // Check that the string fits the command's memory limit before reading it.
            call.reserve(item.size());
            call.keyspace().overlay().budget().unreserve(item.size());
            return new StringValue(item).bytes();
        }
        return new HashValue(item).get(field);
    }
}
