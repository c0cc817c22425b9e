package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.rank.KeyRanks;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Cell;
import dev.logkv.server.storage.Scan;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One numbered database. Its keys are stored in the order of their <i>position</i>, the hash slot
 * followed by a keyed hash, which is also the cursor of {@code SCAN}. Not thread-safe.
 *
 * <p>Each Redis key has one <i>entry</i> in the store. Its <i>entry key</i> consists of the
 * database's partition number (see {@link Keyspace}), the position and the key's name. The
 * <i>expiry index</i> lists the keys that have a deadline (an expiry time), ordered by that
 * deadline.
 */
public final class Database {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /**
     * The numbers of all keys, of keys with a deadline, and of hashes with field deadlines. Expired
     * keys count until they are deleted.
     */
    public record Counts(long keys, long expiring, long withFieldDeadlines) {
        static final Counts ZERO = new Counts(0, 0, 0);

        static Counts decode(byte[] stored) {
            ByteBuffer fields = ByteBuffer.wrap(stored);
            return new Counts(
                    fields.getLong(),
                    fields.getLong(),
                    fields.hasRemaining() ? fields.getLong() : 0);
        }

        byte[] encode() {
            ByteBuffer stored =
                    ByteBuffer.allocate((withFieldDeadlines == 0 ? 2 : 3) * Long.BYTES)
                            .putLong(keys)
                            .putLong(expiring);
            return (stored.hasRemaining() ? stored.putLong(withFieldDeadlines) : stored).array();
        }

        Counts plus(Counts other) {
            return new Counts(
                    keys + other.keys,
                    expiring + other.expiring,
                    withFieldDeadlines + other.withFieldDeadlines);
        }

        public Counts minus(Counts other) {
            return plus(new Counts(-other.keys, -other.expiring, -other.withFieldDeadlines));
        }

        boolean hasDeadlines() {
            return expiring != 0 || withFieldDeadlines != 0;
        }
    }

    /** The buckets that store a database's data, each under the {@link #partitionRange}. */
    public static final List<String> BUCKETS =
            List.of(Layout.KEYS, Layout.ELEMENTS, Layout.SCORES, Layout.EXPIRY);

    /** The size of the partition and the position, which precede the name in an entry key. */
    private static final int KEY_PREFIX_BYTES = Long.BYTES;

    private static final int HASH_BITS = Keyspace.CURSOR_BITS - Slots.BITS;
    private static final long POSITIONS = 1L << Keyspace.CURSOR_BITS;
    private static final byte[] COUNTS_PREFIX = Text.bytes("counts");

    /**
     * A flag in the position's first byte, set in expiry entries that are for a hash's fields
     * rather than the whole key. Part of the disk format: never change.
     */
    private static final byte FIELDS_MARK = (byte) 0x80;

    /**
     * {@link #randomKey} chooses among this many consecutive keys, which reduces the bias toward
     * keys that follow a large gap between positions.
     */
    private static final int RANDOM_NEIGHBORS = 16;

    private final Keyspace keyspace;
    private final int index;

    Database(Keyspace keyspace, int index) {
        this.keyspace = keyspace;
        this.index = index;
    }

    /** Returns whether a number is a valid {@code SCAN} cursor, that is, a position. */
    public static boolean isCursor(long cursor) {
        return cursor >= 0 && cursor < POSITIONS;
    }

    public static int slotOf(long cursor) {
        return (int) (cursor >>> HASH_BITS);
    }

    /** Returns the first position of a slot. */
    public static long cursorOf(int slot) {
        return (long) slot << HASH_BITS;
    }

    /** Looks up a key, which need not exist. A key that has expired is deleted. */
    public Item item(byte[] name) {
        Item item = lookedUp(read(name));
        item.markUsed();
        return item;
    }

    /**
     * Looks up a key like {@link #item(byte[])}, but reads only its metadata, the {@linkplain Item
     * header}.
     */
    public Item header(byte[] name) {
        Cell entry = cellOf(name);
        byte[] start = bucket(Layout.KEYS).getStart(entry, Item.headerBytes(name));
        return lookedUp(new Item(this, name, entry).readHeader(start));
    }

    /** Looks up a key like {@link #item(byte[])}, and fails the command if it has another type. */
    public Item item(byte[] name, Type type) {
        return item(name).require(type);
    }

    /** Looks up a key for reading, without side effects. An expired key reads as absent. */
    public Item peek(byte[] name) {
        Item item = read(name);
        return item.hasExpired() ? item.draft() : item;
    }

    /** Returns whether a key or one of its fields has expired, and has not been deleted yet. */
    public boolean hasExpired(byte[] name) {
        if (!keyspace.overlay().hasStore()) {
            return false; // the server is loading
        }
        Item item = read(name);
        return item.hasExpired() || item.mayHaveExpiredFields();
    }

    /** Brings a key's entry into memory, without copying it. */
    public void load(byte[] name) {
        bucket(Layout.KEYS).contains(cellOf(name).key());
    }

    /** Adds a key's entry to the next batched lookup; see {@link BucketView#plan}. */
    public Cell plan(byte[] name, int slot) {
        return bucket(Layout.KEYS).plan(cellOf(name, slot));
    }

    /**
     * Prepares a key for rank queries if it is a large sorted set; see {@link KeyRanks#prepare}.
     *
     * @param entry a result of {@link #plan}
     */
    public void prepareRanks(Cell entry) {
        Item header = headerAt(entry);
        if (header.type() == Type.ZSET && !header.isInline()) {
            KeyRanks ranks = header.ranks();
            ranks.prepare();
        }
    }

    /**
     * Returns a key's elements, or null if the key is absent or its value is inline.
     *
     * @param entry a result of {@link #plan}
     */
    public @Nullable Elements elementsAt(Cell entry) {
        Item header = headerAt(entry);
        return header.isInline() ? null : header.elements();
    }

    /**
     * Visits the live keys from a cursor on, as {@linkplain Item headers}. Keys with equal
     * positions are visited together. Expired keys are skipped, not deleted, so that a scan of any
     * length adds no writes to the commit.
     *
     * @param count how many entries to read
     * @param wanted selects names. The values of other keys are not read, unless the name is long
     * @return the cursor to continue with, or 0 at the end
     */
    public long scan(long cursor, long count, Predicate<byte[]> wanted, Consumer<Item> visitor) {
        return scanWhile(cursor, read -> read < count, wanted, visitor);
    }

    /** Like {@link #scan}, but asks {@code proceeds} with the number of entries read so far. */
    public long scanWhile(
            long cursor, LongPredicate proceeds, Predicate<byte[]> wanted, Consumer<Item> visitor) {
        return scanEntries(cursor, proceeds, entry -> visit(entry, wanted, visitor));
    }

    /**
     * Visits the headers of the keys that have expired or have expired fields, and are still
     * stored.
     *
     * @param proceeds is asked before each such key, and ends the visit with false
     * @param wanted selects {@linkplain Names#stored stored names}
     */
    public void visitExpired(
            BooleanSupplier proceeds, Predicate<byte[]> wanted, Consumer<Item> visitor) {
        visitDue(
                Bytes.EMPTY,
                keyspace.now(),
                due -> {
                    if (!proceeds.getAsBoolean()) {
                        return false;
                    }
                    byte[] entryKey = inPartition(Arrays.copyOfRange(due, Long.BYTES, due.length));
                    entryKey[1] &= ~FIELDS_MARK;
                    if (wanted.test(storedName(entryKey))) {
                        visitor.accept(headerAt(entryKey));
                    }
                    return true;
                });
    }

    /** Reads a key's header without side effects, even if the key has expired. */
    public Item storedHeader(byte[] name) {
        return headerAt(cellOf(name));
    }

    /**
     * Visits key names like {@link #scan}. If no key has a deadline, values are not read, except
     * for keys with long names, whose full name is stored only in the value.
     */
    public long scanNames(
            long cursor, long count, Predicate<byte[]> wanted, Consumer<byte[]> visitor) {
        boolean mayExpire = counts().hasDeadlines();
        Consumer<Item> itemVisitor = item -> visitor.accept(item.name());
        return scanEntries(
                cursor,
                read -> read < count,
                entry -> {
                    byte[] name = mayExpire ? null : storedName(entry.key());
                    if (name == null || Names.isLong(name.length)) {
                        visit(entry, wanted, itemVisitor);
                    } else if (wanted.test(name)) {
                        visitor.accept(name);
                    }
                });
    }

    /**
     * Returns the name of a live key, or null if there is none. The choice is not quite uniform.
     */
    public byte @Nullable [] randomKey() {
        RandomGenerator random = keyspace.random();
        SlotRange own = keyspace.slots();
        // Begin at the first key, because a cleanup by SCAN leaves only the last positions.
        long first = positionFrom(cursorOf(own.first()), cursorOf(own.first()));
        int slot = slotOf(positionFrom(random.nextLong(first, cursorOf(own.last() + 1)), first));
        // Keys with a hash tag crowd into one slot, so choose again within the slot found.
        long start = random.nextLong(Math.max(first, cursorOf(slot)), cursorOf(slot + 1));
        var names = new TreeSet<byte[]>(Arrays::compareUnsigned);
        int wraps = 0;
        for (long cursor = start;
                wraps < 2 && names.size() < RANDOM_NEIGHBORS;
                wraps += cursor == 0 ? 1 : 0) {
            cursor = scanNames(cursor, RANDOM_NEIGHBORS - names.size(), _ -> true, names::add);
        }
        return names.isEmpty() ? null : List.copyOf(names).get(random.nextInt(names.size()));
    }

    public Counts counts() {
        byte[] stored = bucket(Layout.STATE).get(countsKey());
        return stored == null ? Counts.ZERO : Counts.decode(stored);
    }

    void setCounts(Counts counts) {
        bucket(Layout.STATE).put(countsKey(), counts.encode());
    }

    /** Returns the key range of this database in each of the {@link #BUCKETS}. */
    public Range partitionRange() {
        return Range.prefix(inPartition(Bytes.EMPTY));
    }

    /** Deletes all keys and search indexes, in a time that does not depend on their number. */
    public void flush() {
        boolean hasIndexes = keyspace.indexes().of(index) != null;
        if (hasIndexes) {
            keyspace.indexes().flush(index);
        }
        // Also look for entries, because after a repair of the store, the count may be wrong.
        if (hasIndexes || counts().keys() != 0 || hasEntries()) {
            for (String name : BUCKETS) {
                bucket(name).deleteRange(partitionRange());
            }
            keyspace.ranks().drop(partitionRange());
            bucket(Layout.STATE).delete(countsKey());
            Census.invalidate(keyspace);
        }
        keyspace.events().add(new KeyEvent.Replaced(index));
    }

    /**
     * Visits the entries of the expiry index that are due before a time, oldest first, until the
     * visitor returns false. An entry starts with its deadline in eight bytes.
     *
     * @param after a lower bound for the entries, exclusive
     */
    public void visitDue(byte[] after, long beforeMillis, Predicate<byte[]> visitor) {
        if (!counts().hasDeadlines()) {
            return;
        }
        Range due = Range.to(inPartition(Bytes.ofLong(beforeMillis))).after(inPartition(after));
        try (Scan scan = bucket(Layout.EXPIRY).scan(due, 1)) {
            boolean proceeds = true;
            while (proceeds && scan.next()) {
                proceeds = visitor.test(scan.key());
            }
        }
    }

    /**
     * Removes an entry that {@link #visitDue} has found, and deletes its key if that has expired.
     * After a repair of the store, the key may be missing or have another deadline.
     *
     * @param fieldSweep deletes the expired fields of a hash that also has live fields. The index
     *     entry is kept if fields with its deadline remain
     * @return the length of the key's name
     */
    public int expire(byte[] due, Consumer<Item> fieldSweep) {
        byte[] entryKey = inPartition(Arrays.copyOfRange(due, Long.BYTES, due.length));
        boolean isForFields = (entryKey[1] & FIELDS_MARK) != 0;
        entryKey[1] &= ~FIELDS_MARK;
        if (!owns(entryKey)) {
            bucket(Layout.EXPIRY).delete(inPartition(due));
            return 0;
        }
        Item item = headerAt(entryKey);
        item.deleteIfExpired();
        if (isForFields && item.mayHaveExpiredFields()) {
            fieldSweep.accept(item);
        }
        if (!isForFields || item.earliestFieldDeadline() != ByteBuffer.wrap(due).getLong()) {
            bucket(Layout.EXPIRY).delete(inPartition(due));
        }
        return item.name().length;
    }

    public int index() {
        return index;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /** Updates the counts and the expiry index for a key that was created, changed or deleted. */
    void reindex(byte[] entryKey, int moreKeys, long oldDeadline, long newDeadline) {
        count(entryKey, moreKeys, moveExpiryEntry(entryKey, oldDeadline, newDeadline), 0);
    }

    /** Updates the counts and the expiry index for a change of a hash's earliest field deadline. */
    void reindexFields(byte[] entryKey, long oldDeadline, long newDeadline) {
        count(entryKey, 0, 0, moveExpiryEntry(markedForFields(entryKey), oldDeadline, newDeadline));
    }

    /**
     * Deletes the elements and the expiry entries of a key, without updating the counts or
     * reporting events.
     */
    void dropDependents(byte[] entryKey, Item header) {
        moveExpiryEntry(entryKey, header.deadline(), Item.NO_DEADLINE);
        moveExpiryEntry(
                markedForFields(entryKey), header.earliestFieldDeadline(), Item.NO_DEADLINE);
        header.reset(Type.NONE);
    }

    /** Returns the range of entry keys from {@code fromSlot} up to {@code toSlot}, exclusive. */
    Range entriesBetween(int fromSlot, int toSlot) {
        return Range.of(
                entryKey(cursorOf(fromSlot), Bytes.EMPTY), entryKey(cursorOf(toSlot), Bytes.EMPTY));
    }

    /**
     * Returns an expiry entry's contribution to the counts, or zero if its key is outside the
     * slots.
     */
    static Counts countsOfExpiryEntry(byte[] key, SlotRange slots) {
        if (!slots.contains(slotOf(ByteBuffer.wrap(key).getLong(Long.BYTES) & (POSITIONS - 1)))) {
            return Counts.ZERO;
        }
        return (key[1 + Long.BYTES] & FIELDS_MARK) == 0 ? new Counts(0, 1, 0) : new Counts(0, 0, 1);
    }

    /** Reads the header of a scan's current entry, even if the key has expired. */
    Item headerAt(Scan entry) {
        byte[] name = storedName(entry.key());
        byte[] start =
                Names.isLong(name.length)
                        ? entry.value()
                        : entry.valueStart(Item.headerBytes(name));
        return new Item(this, name, new Cell(entry.key())).readHeader(start);
    }

    /**
     * Visits keys without reading their entries, until the visitor returns false.
     *
     * @param byDeadline whether to visit only keys with a deadline, the earliest first
     * @param after the resume point after which to continue
     * @param visitor gets a resume point to pass as {@code after}, and the entry key @return true
     *     if no keys are left, false if the visitor has stopped the scan
     */
    boolean visitKeys(boolean byDeadline, byte[] after, BiPredicate<byte[], byte[]> visitor) {
        Range rest = partitionRange().after(inPartition(after));
        try (Scan scan = bucket(byDeadline ? Layout.EXPIRY : Layout.KEYS).scan(rest, 1)) {
            while (scan.next()) {
                byte[] key = scan.key();
                byte[] entryKey =
                        inPartition(
                                Arrays.copyOfRange(key, byDeadline ? Long.BYTES : 0, key.length));
                if ((entryKey[1] & FIELDS_MARK) == 0
                        && owns(entryKey)
                        && !visitor.test(key, entryKey)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Reads the header of an entry, even if it has expired. */
    Item headerAt(byte[] entryKey) {
        return headerAt(new Cell(entryKey));
    }

    private Item headerAt(Cell entry) {
        byte[] name = storedName(entry.key());
        long length = Names.isLong(name.length) ? Long.MAX_VALUE : Item.headerBytes(name);
        return new Item(this, name, entry).readHeader(bucket(Layout.KEYS).getStart(entry, length));
    }

    BucketView bucket(String name) {
        return keyspace.overlay().bucket(name);
    }

    /**
     * Moves a key's expiry entry to a new deadline, and returns the change in the number of expiry
     * entries: -1, 0 or 1.
     */
    private int moveExpiryEntry(byte[] entryKey, long oldDeadline, long newDeadline) {
        int more = 0;
        if (oldDeadline != newDeadline && oldDeadline != Item.NO_DEADLINE) {
            bucket(Layout.EXPIRY).delete(expiryKey(entryKey, oldDeadline));
            more--;
        }
        if (oldDeadline != newDeadline && newDeadline != Item.NO_DEADLINE) {
            bucket(Layout.EXPIRY).put(expiryKey(entryKey, newDeadline), Bytes.EMPTY);
            keyspace.noteDeadline(newDeadline);
            more++;
        }
        return more;
    }

    private void count(byte[] entryKey, int moreKeys, int moreExpiring, int moreHashes) {
        if (moreKeys != 0 || moreExpiring != 0 || moreHashes != 0) {
            var more = new Counts(moreKeys, moreExpiring, moreHashes);
            setCounts(counts().plus(more));
            SlotRange counted = keyspace.counted();
            if (counted != null && index == 0 && counted.contains(slotOf(positionOf(entryKey)))) {
                Census.add(keyspace, more);
            }
        }
    }

    private boolean owns(byte[] entryKey) {
        return keyspace.slots().contains(slotOf(positionOf(entryKey)));
    }

    private static byte[] markedForFields(byte[] entryKey) {
        byte[] marked = entryKey.clone();
        marked[1] |= FIELDS_MARK;
        return marked;
    }

    /** Returns a handle that treats a key as absent, without a lookup. */
    Item absent(byte[] name) {
        return new Item(this, name, cellOf(name));
    }

    private Item read(byte[] name) {
        Cell entry = cellOf(name);
        return new Item(this, name, entry)
                .read(bucket(Layout.KEYS).getStart(entry, Long.MAX_VALUE));
    }

    private Item lookedUp(Item item) {
        item.deleteIfExpired();
        keyspace.trace().lookedUp(item);
        return item;
    }

    private long scanEntries(long cursor, LongPredicate proceeds, Consumer<Scan> visitor) {
        if (!isCursor(cursor)) {
            return 0;
        }
        try (Scan scan = scanFrom(cursor)) {
            long previous = cursor;
            for (long read = 0; scan.next(); read++) {
                long position = positionOf(scan.key());
                if (position != previous && !proceeds.test(read)) {
                    return position;
                }
                previous = position;
                visitor.accept(scan);
            }
        }
        return 0;
    }

    /** Visits a scan's current key, if it matches the filter and has not expired. */
    private void visit(Scan entry, Predicate<byte[]> wanted, Consumer<Item> visitor) {
        byte[] name = storedName(entry.key());
        boolean isShortened = Names.isLong(name.length);
        if (isShortened || wanted.test(name)) {
            Item item = headerAt(entry);
            if (!item.hasExpired() && (!isShortened || wanted.test(item.name()))) {
                visitor.accept(item);
            }
        }
    }

    boolean hasEntries() {
        try (Scan scan = scanFrom(0)) {
            return scan.next();
        }
    }

    /**
     * Returns the first key's position from a position on, or {@code otherwise} if there is no such
     * key.
     */
    private long positionFrom(long start, long otherwise) {
        try (Scan scan = scanFrom(start)) {
            return scan.next() ? positionOf(scan.key()) : otherwise;
        }
    }

    private Scan scanFrom(long position) {
        long end = cursorOf(keyspace.slots().last() + 1);
        long start = Math.clamp(position, cursorOf(keyspace.slots().first()), end);
        return bucket(Layout.KEYS)
                .scan(Range.of(entryKey(start, Bytes.EMPTY), entryKey(end, Bytes.EMPTY)));
    }

    private byte[] inPartition(byte[] key) {
        return Bytes.concat(new byte[] {keyspace.partition(index)}, key);
    }

    private Cell cellOf(byte[] name) {
        return cellOf(name, Slots.of(name));
    }

    private Cell cellOf(byte[] name, int slot) {
        long position = cursorOf(slot) | keyspace.hash(name) >>> Slots.BITS;
        return new Cell(entryKey(position, Names.stored(name)));
    }

    private byte[] entryKey(long position, byte[] storedName) {
        // This runs twice for each request, and only optimized code would elide a ByteBuffer.
        byte[] key = new byte[KEY_PREFIX_BYTES + storedName.length];
        LONG.set(key, 0, (long) keyspace.partition(index) << 56 | position);
        System.arraycopy(storedName, 0, key, KEY_PREFIX_BYTES, storedName.length);
        return key;
    }

    private static byte[] storedName(byte[] entryKey) {
        return Arrays.copyOfRange(entryKey, KEY_PREFIX_BYTES, entryKey.length);
    }

    private static long positionOf(byte[] entryKey) {
        return ByteBuffer.wrap(entryKey).getLong() & (POSITIONS - 1);
    }

    private static byte[] expiryKey(byte[] entryKey, long deadline) {
        return ByteBuffer.allocate(Long.BYTES + entryKey.length)
                .put(entryKey[0])
                .putLong(deadline)
                .put(entryKey, 1, entryKey.length - 1)
                .array();
    }

    private byte[] countsKey() {
        return Bytes.concat(COUNTS_PREFIX, new byte[] {keyspace.partition(index)});
    }
}
