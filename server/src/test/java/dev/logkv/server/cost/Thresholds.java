package dev.logkv.server.cost;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.string.StringValue;
import java.lang.reflect.Field;

/**
 * The sizes at which the server changes a layout or an algorithm. Most are read from its constants,
 * including private ones, so that the counted values stay on both sides of a threshold that moves.
 */
final class Thresholds {
    static final int PAGE_BYTES = StringValue.PAGE_BYTES;
    static final int SHORTENED_BYTES = Names.SHORTENED_BYTES;
    static final int INLINE_MEMBERS = read("type.member.MemberTable", "INLINE_MEMBERS_MAX");
    static final int INLINE_BYTES = read("type.member.MemberTable", "INLINE_BYTES_MAX");
    static final int ORDERED_BYTES = read("type.member.MemberTable", "ORDERED_BYTES_MAX");
    static final int SORTED_INTEGERS = read("type.set.SetValue", "SORTED_INTEGERS_MAX");
    static final int TREELESS_STEPS = read("rank.KeyRanks", "TREELESS_STEPS_MAX");
    static final int DIVISION_KEYS = read("rank.Division", "STEP_KEYS");
    static final int CHUNK_BYTES = read("type.list.Chunk", "BYTES_MAX");
    static final int CHUNK_LINKS = read("type.list.ChunkTree", "LINKS_MAX");
    static final int NODE_ENTRIES = (int) new StreamNodeLimits().entriesMax();
    static final int NODE_BYTES = (int) new StreamNodeLimits().bytesMax();
    static final int PURGED_ENTRIES = read("type.stream.PendingEntries", "PURGED_MAX");

    /** The longest reply that is buffered even if the memory for replies is scarce. */
    static final int BUFFERED_REPLY_BYTES = 256 << 10;

    private Thresholds() {}

    private static int read(String type, String constant) {
        try {
            Field field = Class.forName("dev.logkv.server." + type).getDeclaredField(constant);
            field.setAccessible(true);
            return Math.toIntExact(field.getLong(null));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + "." + constant + " is gone; update Thresholds", e);
        }
    }
}
