package dev.logkv.server.type.member;

import dev.logkv.Range;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Members;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Remains;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a large {@link MemberTable}. Members are ordered by a keyed hash, which also
 * serves as the cursor of {@code HSCAN}, {@code SSCAN} and {@code ZSCAN}. A <i>name</i> is a
 * member's {@linkplain Names#stored stored form}; if a long member was shortened, a further entry
 * stores it in full. Not thread-safe.
 */
public final class MemberElements {

    // The first byte of an element's key. Part of the disk format: never renumber.
    private static final byte MEMBER = 0;
    private static final byte FULL_NAME = 1;

    public static final byte POSITION = 2;

    private static final long HASHES = 1L << Keyspace.CURSOR_BITS;

    /**
     * The mean number of members per window, a range of hashes that {@link #randomName} samples.
     */
    private static final int WINDOW_MEAN = 4;

    /**
     * The bound of the random index with which {@link #randomName} picks a member of a window (a
     * range of hashes). If the window has no member at that index, it tries another window, so that
     * sparse windows are not favored. Members of windows larger than this bound are picked less
     * often, which affects fewer than 1 % of all members.
     */
    private static final int WINDOW_SLOTS = 10;

    /**
     * The attempts after which {@link #randomName} samples only between the lowest and the highest
     * hash. About one attempt in three succeeds if the hashes are spread evenly, but a cleanup by
     * {@code HSCAN} leaves only neighbors.
     */
    private static final int WIDE_ATTEMPTS = 8;

    private static final int ATTEMPTS_MAX = 48;

    /** The last name used and its element key, so that a read and then a write hash it once. */
    static final class LastKey {
        private byte @Nullable [] name;
        private byte[] key = Bytes.EMPTY;
    }

    private final Keyspace keyspace;
    private final Elements elements;
    private final LastKey last;

    public MemberElements(Item item) {
        this(item, new LastKey());
    }

    MemberElements(Item item, LastKey last) {
        this.last = last;
        this.keyspace = item.keyspace();
        this.elements = item.elements();
    }

    /**
     * Declares which arguments of a command are members, so that they can be looked up before it
     * runs. The parameters are as in {@link KeyPositions#range}.
     */
    public static Members named(int first, int last, int step) {
        return new Members(
                KeyPositions.range(first, last, step),
                (keyspace, member) -> {
                    byte[] name = Names.stored(member);
                    return key(keyspace.hash(name), name);
                });
    }

    public byte @Nullable [] get(byte[] name) {
        return elements.get(keyOf(name));
    }

    public long valueLength(byte[] name) {
        return elements.valueLength(keyOf(name));
    }

    public void put(byte[] name, byte[] value) {
        elements.put(keyOf(name), value);
    }

    /**
     * Returns the name (stored form) of a new member. If the name is shortened, this also stores
     * the full member.
     */
    byte[] register(byte[] member) {
        byte[] name = Names.stored(member);
        if (Names.isLong(name.length)) {
            elements.put(fullNameKey(name), member);
        }
        return name;
    }

    public void delete(byte[] name) {
        elements.delete(keyOf(name));
        if (Names.isLong(name.length)) {
            elements.delete(fullNameKey(name));
        }
    }

    /** Returns the member that an existing name stands for. */
    public byte[] member(byte[] name) {
        return Names.isLong(name.length)
                ? Objects.requireNonNull(
                        elements.get(fullNameKey(name)), "a shortened member has no full name")
                : name;
    }

    /** Returns the entry of an existing name. */
    MemberTable.Entry entry(byte[] name) {
        return new MemberTable.Entry(
                member(name), () -> Objects.requireNonNull(get(name), "a member has no entry"));
    }

    /** Implements {@link MemberTable#scan}, and also stops when the visitor returns false. */
    public long scan(long cursor, long count, Predicate<MemberTable.Entry> visitor) {
        if (cursor < 0 || cursor >= HASHES) {
            return 0;
        }
        try (Scan scan = elements.scan(hashes(cursor, HASHES))) {
            Supplier<byte[]> value = scan::value;
            long previous = cursor;
            for (long read = 0; scan.next(); read++) {
                byte[] key = scan.key();
                long hash = hashOf(key);
                if (read >= count && hash != previous) {
                    return hash;
                }
                previous = hash;
                if (!visitor.test(new MemberTable.Entry(member(nameOf(key)), value))) {
                    break;
                }
            }
        }
        return 0;
    }

    /**
     * Chooses a name by rejection sampling: a random window of the hash space, then a random slot,
     * which may be empty. Taking the successor of a random hash would favor members after gaps.
     *
     * @param size the number of members, at least 1
     * @return null if the hashes are spread so unevenly that no attempt has found a member
     */
    byte @Nullable [] randomName(long size) {
        RandomGenerator random = keyspace.random();
        long windows = Math.ceilDiv(size, WINDOW_MEAN);
        long lowest = 0;
        long width = Math.ceilDiv(HASHES, windows);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (attempt == WIDE_ATTEMPTS) {
                lowest = firstHash(hashes(0, HASHES));
                width = Math.ceilDiv(firstHash(hashes(0, HASHES).reversed()) + 1 - lowest, windows);
            }
            long from = lowest + random.nextLong(windows) * width;
            byte[] chosen = null;
            long count = 0;
            try (Scan scan = elements.scan(hashes(from, from + width))) {
                while (scan.next()) {
                    chosen = random.nextLong(++count) == 0 ? scan.key() : chosen;
                }
            }
            if (chosen != null && random.nextLong(Math.min(size, WINDOW_SLOTS)) < count) {
                return nameOf(chosen);
            }
        }
        return null;
    }

    private long firstHash(Range range) {
        try (Scan scan = elements.scan(range)) {
            return scan.next() ? hashOf(scan.key()) : 0;
        }
    }

    Scan scanAll() {
        return elements.scan(hashes(0, HASHES));
    }

    private static Range hashes(long from, long to) {
        return Range.of(key(from, Bytes.EMPTY), key(to, Bytes.EMPTY));
    }

    @SuppressWarnings("ReferenceEquality") // an equal name in another array is only hashed again
    private byte[] keyOf(byte[] name) {
        if (name != last.name) {
            last.key = key(keyspace.hash(name), name);
            last.name = name;
        }
        return last.key;
    }

    private static byte[] key(long hash, byte[] name) {
        return ByteBuffer.allocate(Long.BYTES + name.length)
                .putLong((long) MEMBER << 56 | hash)
                .put(name)
                .array();
    }

    static long hashOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong();
    }

    static byte[] nameOf(byte[] key) {
        return Arrays.copyOfRange(key, Long.BYTES, key.length);
    }

    private static byte[] fullNameKey(byte[] name) {
        return Bytes.concat(new byte[] {FULL_NAME}, name);
    }

    /** Visits the members that a repair has left, with their values. */
    public static void salvage(Remains remains, BiConsumer<byte[], byte[]> visitor) {
        remains.forEach(
                new byte[] {MEMBER},
                (key, value) -> {
                    byte[] member = memberIn(remains, nameOf(key));
                    if (member != null) {
                        visitor.accept(member, value);
                    }
                });
    }

    /** Returns the member with a stored name, or null if its full name is lost. */
    public static byte @Nullable [] memberIn(Remains remains, byte[] name) {
        return Names.isLong(name.length) ? remains.get(fullNameKey(name)) : name;
    }
}
