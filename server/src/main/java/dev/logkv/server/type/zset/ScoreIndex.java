package dev.logkv.server.type.zset;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.member.MemberElements;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the index of a large sorted set, whose keys are a score and a name and whose values are
 * empty. A name is a member's stored form, which is shortened if the member is long. Keys sort like
 * members, except in a <i>tie</i>: names with the same score and the same {@link
 * Names#PREFIX_BYTES} leading bytes. A tie is read as a whole and sorted. Not thread-safe.
 */
final class ScoreIndex implements ScoreCursor.Source {
    private static final int NAME_OFFSET = Long.BYTES;
    private static final int TIE_BYTES = NAME_OFFSET + Names.PREFIX_BYTES;

    /** The heap bytes of a member of a tie, apart from its content. */
    private static final int TIED_OVERHEAD_BYTES = 64;

    private final Overlay overlay;
    private final MemberElements members;
    private final boolean reversed;
    private final Scan scan;
    private final Queue<Scored> tie = new ArrayDeque<>(0);

    /**
     * The first key after the last tie, which was read ahead; null if there is none left to return.
     */
    private byte @Nullable [] afterTie;

    /** The size of the largest tie so far. */
    private long reservedBytes;

    /**
     * Opens a scan between two bounds, which must have scores. It may also return members just
     * outside the bounds.
     */
    ScoreIndex(Item item, Bound min, Bound max, boolean reversed) {
        this.overlay = item.keyspace().overlay();
        this.members = new MemberElements(item);
        this.reversed = reversed;
        Range range = Range.of(edge(min, false), edge(max, true));
        this.scan = item.scores().scan(reversed ? range.reversed() : range);
    }

    static byte[] key(double score, byte[] name) {
        return key(sortable(score), name);
    }

    static byte[] nameOf(byte[] key) {
        return Arrays.copyOfRange(key, NAME_OFFSET, key.length);
    }

    /** Returns the inclusive bound at a key's member, or at the start of its tie. */
    static Bound boundAt(byte[] key) {
        return new Bound(
                scoreOf(key),
                Arrays.copyOfRange(key, NAME_OFFSET, Math.min(key.length, TIE_BYTES)),
                false);
    }

    /** Returns whether a key is long enough to be in a tie, and thus out of order. */
    static boolean mayTie(byte[] key) {
        return key.length >= TIE_BYTES;
    }

    /** Returns the smallest key after a key. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    @Override
    public @Nullable Scored next() {
        if (tie.isEmpty()) {
            byte[] key = afterTie != null ? afterTie : nextKey();
            afterTie = null;
            if (key == null) {
                return null;
            }
            if (!mayTie(key)) {
                return decode(key);
            }
            readTie(key);
        }
        return tie.remove();
    }

    @Override
    public void close() {
        scan.close();
    }

    private void readTie(byte[] first) {
        var tied = new ArrayList<Scored>();
        long bytes = 0;
        byte[] key = first;
        while (key != null
                && mayTie(key)
                && Arrays.equals(key, 0, TIE_BYTES, first, 0, TIE_BYTES)) {
            tied.add(decode(key));
            bytes += TIED_OVERHEAD_BYTES + (long) tied.getLast().member().length;
            if (bytes > reservedBytes) {
                overlay.budget().reserve(bytes - reservedBytes);
                reservedBytes = bytes;
            }
            key = nextKey();
        }
        afterTie = key;
        tied.sort(reversed ? Scored.ORDER.reversed() : Scored.ORDER);
        tie.addAll(tied);
    }

    private byte @Nullable [] nextKey() {
        return scan.next() ? scan.key() : null;
    }

    private Scored decode(byte[] key) {
        return new Scored(members.member(nameOf(key)), scoreOf(key));
    }

    private static double scoreOf(byte[] key) {
        long sortable = ByteBuffer.wrap(key).getLong();
        return Double.longBitsToDouble(sortable < 0 ? sortable ^ Long.MIN_VALUE : ~sortable);
    }

    /**
     * Converts a bound to a scan's inclusive start key, or if {@code upper} is true, to its
     * exclusive end key. The range is widened to include a whole tie.
     */
    static byte[] edge(Bound bound, boolean upper) {
        byte[] member = bound.member();
        if (member == null) {
            return key(sortable(bound.score()) + (bound.exclusive() == upper ? 0 : 1), Bytes.EMPTY);
        }
        byte[] key =
                key(
                        bound.score(),
                        Arrays.copyOf(member, Math.min(member.length, Names.PREFIX_BYTES)));
        if (!upper) {
            return key;
        }
        return mayTie(key) ? Objects.requireNonNull(Range.prefix(key).to()) : successor(key);
    }

    private static byte[] key(long sortable, byte[] name) {
        return ByteBuffer.allocate(NAME_OFFSET + name.length).putLong(sortable).put(name).array();
    }

    /** Returns bits whose unsigned order is that of the scores. Adding 0 turns -0 into 0. */
    private static long sortable(double score) {
        long bits = Double.doubleToLongBits(score + 0.0);
        return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    }
}
