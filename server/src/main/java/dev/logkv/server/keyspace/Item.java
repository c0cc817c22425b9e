package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.rank.KeyRanks;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Cell;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key and its metadata entry, as a mutable handle for one command. The key need not exist.
 * Changes to the handle reach the overlay (the uncommitted writes) with {@link #save}; changes to
 * its {@link Elements} reach it at once. A command that may name a key twice must not use a handle
 * after it has saved another handle for the same key. Not thread-safe.
 *
 * <p>The entry has a type, a deadline, a size and a <i>body</i>, which only the type interprets. A
 * small value is inline in the body. A large value is stored as separate entries, its
 * <i>elements</i>, and the body may describe them.
 *
 * <p>A <i>header</i> is a handle whose body has not been read. Its value can be replaced or
 * deleted, but neither read nor saved.
 */
public final class Item {
    public static final long NO_DEADLINE = Write.NO_DEADLINE;

    // The bits of an entry's first byte. Part of the disk format: never renumber.
    private static final int TYPE_MASK = 0x0f;
    private static final int HAS_DEADLINE = 0x10;
    private static final int HAS_ID = 0x20;
    private static final int HAS_NAME = 0x40;
    private static final int HAS_FIELD_DEADLINES = 0x80;

    private static final Type[] TYPES = Type.values();
    private static final long NO_ID = 0;

    /** The most bytes that precede an entry's body, apart from the content of a long name. */
    private static final int HEADER_BYTES_MAX =
            1 + 2 * Long.BYTES + 2 * Varints.BYTES_MAX + FieldDeadlines.Summary.BYTES;

    private final Database database;
    private final Cell cell;
    private byte[] name;
    private Type type = Type.NONE;
    private long deadline = NO_DEADLINE;
    private long id = NO_ID;
    private long size;

    /** Null unless this is a hash in which a field has a deadline. */
    private FieldDeadlines.@Nullable Summary fields;

    /** The type-specific part of the entry, or null if only the header was read. */
    private byte @Nullable [] body = Bytes.EMPTY;

    // The key's state when it was last read or saved. Saving compares against this state to update
    // the key counts and the expiry index.
    private boolean stored;
    private boolean wasDocument;
    private long storedDeadline = NO_DEADLINE;
    private long storedFieldDeadline = NO_DEADLINE;

    /** Creates the handle of an absent key. */
    Item(Database database, byte[] name, Cell cell) {
        this.database = database;
        this.name = name;
        this.cell = cell;
    }

    /** Returns how much of a key's entry {@link #readHeader} needs. */
    static long headerBytes(byte[] name) {
        return HEADER_BYTES_MAX + (Names.isLong(name.length) ? (long) name.length : 0);
    }

    /** Decodes an entry into this handle, and returns the handle. A null entry changes nothing. */
    Item read(byte @Nullable [] entry) {
        if (entry != null) {
            body = Arrays.copyOfRange(entry, decodeHeader(entry), entry.length);
        }
        return this;
    }

    /** Decodes only the header from the first bytes of an entry, and returns this handle. */
    Item readHeader(byte @Nullable [] entryStart) {
        if (entryStart != null) {
            decodeHeader(entryStart);
            // A hash with field deadlines is never inline, so its body is known to be empty.
            body = fields == null ? null : Bytes.EMPTY;
        }
        return this;
    }

    public byte[] name() {
        return name;
    }

    public Key key() {
        return new Key(database.index(), name);
    }

    public Keyspace keyspace() {
        return database.keyspace();
    }

    public boolean exists() {
        return type != Type.NONE;
    }

    public Type type() {
        return type;
    }

    /** Returns this handle, and fails the command if the key exists with another type. */
    public Item require(Type wanted) {
        if (exists() && type != wanted) {
            throw CommandException.wrongType();
        }
        return this;
    }

    /** Returns the last millisecond since the epoch in which the key is live, or NO_DEADLINE. */
    public long deadline() {
        return deadline;
    }

    public void setDeadline(long deadline) {
        this.deadline = deadline;
    }

    /** Returns the next deadline of the key or of one of its fields, or NO_DEADLINE. */
    public long nextDeadline() {
        long next = new FieldDeadlines(this).next();
        return next == NO_DEADLINE || (deadline != NO_DEADLINE && deadline < next)
                ? deadline
                : next;
    }

    public boolean hasFieldDeadlines() {
        return fields != null;
    }

    /** Returns whether fields may have expired that are not deleted yet. */
    public boolean mayHaveExpiredFields() {
        return fields != null && keyspace().hasPassed(fields.earliest());
    }

    /**
     * Returns the length of a string or document, or the number of a collection's elements; 0 if
     * absent. It includes a hash's expired fields until their deletion.
     */
    public long size() {
        return size;
    }

    public void setSize(long size) {
        this.size = size;
    }

    /** Returns the body, which the caller must not modify. */
    public byte[] body() {
        return Objects.requireNonNull(body, "a header has no body");
    }

    public void setBody(byte[] body) {
        this.body = body;
    }

    /** Returns whether the whole value is stored in the body, without separate elements. */
    public boolean isInline() {
        return id == NO_ID;
    }

    /** Returns the elements. An inline value first gets a new id, with no elements under it. */
    public Elements elements() {
        return elementsIn(Layout.ELEMENTS);
    }

    /**
     * Returns the score index of a sorted set, like {@link #elements}. It has its own bucket,
     * because a scan first sorts all recent writes to its bucket, and this index is scanned all the
     * time.
     */
    public Elements scores() {
        return elementsIn(Layout.SCORES);
    }

    /**
     * Returns an object that answers rank queries on this large sorted set. The object is valid
     * until the set changes.
     */
    public KeyRanks ranks() {
        long setId = id;
        return new KeyRanks(
                keyspace().ranks(),
                keyspace().overlay(),
                setId,
                size,
                (overlay, range) -> new Elements(overlay.bucket(Layout.SCORES), setId).scan(range));
    }

    /**
     * Tells the set's rank tree that a key was added to (1) or removed from (-1) the score index.
     */
    public void countScore(byte[] key, int change) {
        keyspace().ranks().count(id, key, change);
    }

    /**
     * Makes the value inline after the caller has deleted all its elements. Deleting the key then
     * need not scan their tombstones.
     */
    public void dropEmptyElements() {
        id = NO_ID;
    }

    /** Replaces any value with an empty, inline one without a deadline. */
    public void reset(Type newType) {
        if (id != NO_ID && (type == Type.STRING || type == Type.JSON)) {
            elements().clearPages(size);
        } else if (id != NO_ID) {
            // Only a scan tells how many entries a list has, and it would sort all recent writes.
            boolean isLarge = type != Type.LIST && size > BucketView.POINT_DELETES_MAX;
            elementBuckets().forEach(bucket -> elementsIn(bucket).clear(isLarge));
            if (type == Type.ZSET) {
                keyspace().ranks().drop(Range.prefix(Bytes.ofLong(id)));
            }
        }
        forget();
        type = newType;
    }

    /**
     * Saves the key and reports a keyspace notification in the event class of its type. An empty
     * collection other than a stream is deleted instead, which is reported too.
     */
    public void save(String event) {
        char eventClass = type.eventClass();
        tightenFields();
        if (hasOnlyExpiredFields()) {
            notifyFieldsExpired(size);
            size = 0;
        }
        boolean empty = size == 0 && type != Type.STRING && type != Type.STREAM;
        if (empty) {
            boolean existed = stored;
            delete();
            if (existed) {
                notify(eventClass, event);
                notify('g', "del");
            }
        } else {
            save();
            notify(eventClass, event);
        }
    }

    /** Writes the entry, whose type must be set. */
    public void save() {
        assert exists();
        tightenFields();
        database.bucket(Layout.KEYS).set(cell, encode());
        modified(true);
    }

    /**
     * Writes the entry of a stored key whose deadline is unchanged. This does not count as a change
     * for {@code WATCH} and client-side caching.
     */
    public void saveUnobserved() {
        assert stored && deadline == storedDeadline;
        database.bucket(Layout.KEYS).set(cell, encode());
    }

    /** Makes the clients that are blocked on this key check it again, without changing the key. */
    public void signal() {
        keyspace().report(new KeyEvent.Signaled(key()), name);
    }

    /** Deletes the key and its elements. Returns whether it was stored. */
    public boolean delete() {
        boolean existed = stored;
        reset(Type.NONE);
        if (existed) {
            database.bucket(Layout.KEYS).set(cell, null);
            modified(false);
        }
        return existed;
    }

    /**
     * Replaces this key's value and deadline with those of another key, which is deleted. Within a
     * database, the time does not depend on the size of the value.
     */
    public void moveFrom(Item source) {
        if (source.database.index() != database.index()) {
            copyFrom(source);
        } else {
            copyEntry(source);
            id = source.id;
            source.id = NO_ID;
            save();
        }
        source.delete();
    }

    /** Replaces this key's value and deadline with copies of those of another key. */
    public void copyFrom(Item source) {
        int writesPerMember =
                switch (source.type) {
                    case NONE, STRING, LIST, JSON -> 0;
                    case HASH, STREAM -> 1;
                    case SET, ZSET -> 2;
                };
        keyspace().overlay().expectEntries(source.size * writesPerMember);
        copyEntry(source);
        if (!source.isInline()) {
            elementBuckets()
                    .forEach(bucket -> source.elementsIn(bucket).copyTo(elementsIn(bucket)));
        }
        save();
    }

    /**
     * Returns a handle on which to build this key's next value while the current one stays
     * readable. It must be passed to {@link #install}, and never be saved.
     */
    public Item draft() {
        return new Item(database, name, cell);
    }

    /** Returns the serial number in the id of a large value, or 0 for an inline one. */
    public long serial() {
        return id << Byte.SIZE >>> Byte.SIZE;
    }

    /** Replaces any value with a {@link #draft}, and removes the deadline. The caller saves. */
    public void install(Item draft) {
        reset(draft.type);
        id = draft.id;
        size = draft.size;
        fields = draft.fields;
        body = draft.body;
    }

    /** Reports a keyspace event; see {@link KeyEvent.Notification}. */
    public void notify(char eventClass, String event) {
        keyspace().report(new KeyEvent.Notification(eventClass, event, key()), name);
    }

    /** Reports that fields of this hash have expired and were deleted. */
    public void notifyFieldsExpired(long count) {
        keyspace().events().add(new KeyEvent.FieldsExpired(count));
        notify(Type.HASH.eventClass(), "hexpired");
    }

    /** Marks the key as recently used for LRU eviction, even if the client has turned that off. */
    public void touch() {
        if (exists()) {
            keyspace().touch(cell.key());
        }
    }

    void markUsed() {
        if (keyspace().trace().marksUses()) {
            touch();
        }
    }

    /** Estimates the disk space of the stored key; see {@link Elements#diskBytes}. */
    long diskBytes(long bytesMax) {
        long keyBytes = (long) cell.key().length + Elements.ENTRY_OVERHEAD_BYTES;
        long bytes = keyBytes + database.bucket(Layout.KEYS).valueLength(cell);
        bytes += deadline == NO_DEADLINE ? 0 : keyBytes + Long.BYTES;
        if (!isInline()) {
            for (String bucket : elementBuckets()) {
                bytes += elementsIn(bucket).diskBytes(bytesMax - bytes, size);
            }
        }
        return bytes;
    }

    FieldDeadlines.@Nullable Summary fields() {
        return fields;
    }

    void setFields(FieldDeadlines.@Nullable Summary fields) {
        this.fields = fields;
    }

    long earliestFieldDeadline() {
        return fields == null ? NO_DEADLINE : fields.earliest();
    }

    public boolean hasExpired() {
        return isPastDeadline() || hasOnlyExpiredFields();
    }

    /**
     * Deletes the key if it has expired, or only hides it while writes are forbidden. The deletion
     * is committed like any write, so a clock that goes back cannot revive the key.
     */
    void deleteIfExpired() {
        if (hasExpired() && keyspace().keepsExpired()) {
            forget();
            type = Type.NONE;
        } else if (isPastDeadline()) {
            delete();
            notify('x', "expired");
        } else if (hasOnlyExpiredFields()) {
            long count = size;
            delete();
            notifyFieldsExpired(count);
            notify('g', "del");
        }
    }

    private boolean isPastDeadline() {
        return deadline != NO_DEADLINE && keyspace().hasPassed(deadline);
    }

    private boolean hasOnlyExpiredFields() {
        return fields != null && fields.count() == size && keyspace().hasPassed(fields.latest());
    }

    private void tightenFields() {
        if (fields != null && !fields.isTight()) {
            new FieldDeadlines(this).tighten(false);
        }
    }

    private List<String> elementBuckets() {
        return type == Type.ZSET
                ? List.of(Layout.ELEMENTS, Layout.SCORES)
                : List.of(Layout.ELEMENTS);
    }

    private Elements elementsIn(String bucket) {
        if (id == NO_ID) {
            id = keyspace().newId(database.index());
            if (type == Type.ZSET) {
                keyspace().ranks().markNew(id);
            }
        }
        return new Elements(database.bucket(bucket), id);
    }

    private void copyEntry(Item source) {
        delete();
        type = source.type;
        deadline = source.deadline;
        size = source.size;
        fields = source.fields;
        body = source.body();
    }

    private void forget() {
        deadline = NO_DEADLINE;
        id = NO_ID;
        size = 0;
        fields = null;
        body = Bytes.EMPTY;
    }

    /**
     * Updates the counts, the expiry index, the search indexes and the LRU state after a save or
     * deletion, and reports the change.
     */
    private void modified(boolean nowStored) {
        database.reindex(cell.key(), Boolean.compare(nowStored, stored), storedDeadline, deadline);
        if (storedFieldDeadline != earliestFieldDeadline()) {
            database.reindexFields(cell.key(), storedFieldDeadline, earliestFieldDeadline());
            storedFieldDeadline = earliestFieldDeadline();
        }
        keyspace().report(new KeyEvent.Modified(key()), name);
        if (nowStored != stored) {
            keyspace().countKey(nowStored ? 1 : -1);
        }
        markUsed();
        if (nowStored && !stored) {
            touch();
            notify('n', "new");
        }
        if (wasDocument || isDocument()) {
            keyspace().indexes().update(database.index(), this);
        }
        stored = nowStored;
        wasDocument = isDocument();
        storedDeadline = deadline;
    }

    private boolean isDocument() {
        return type == Type.HASH || type == Type.JSON;
    }

    private byte[] encode() {
        boolean hasDeadline = deadline != NO_DEADLINE;
        boolean hasName = Names.isLong(name.length);
        ByteBuffer entry =
                ByteBuffer.allocate(
                        1
                                + (hasDeadline ? Long.BYTES : 0)
                                + (id != NO_ID ? Long.BYTES : 0)
                                + (hasName ? Varints.prefixedLength(name) : 0)
                                + (fields != null ? FieldDeadlines.Summary.BYTES : 0)
                                + Varints.length(size)
                                + body().length);
        entry.put(
                (byte)
                        (type.code()
                                | (hasDeadline ? HAS_DEADLINE : 0)
                                | (id != NO_ID ? HAS_ID : 0)
                                | (hasName ? HAS_NAME : 0)
                                | (fields != null ? HAS_FIELD_DEADLINES : 0)));
        if (hasDeadline) {
            entry.putLong(deadline);
        }
        if (id != NO_ID) {
            entry.putLong(id);
        }
        if (hasName) {
            Varints.putPrefixed(entry, name);
        }
        if (fields != null) {
            fields.write(entry);
        }
        Varints.put(entry, size);
        return entry.put(body()).array();
    }

    /** Decodes an entry's header into this handle, and returns the offset of the body. */
    private int decodeHeader(byte[] bytes) {
        ByteBuffer entry = ByteBuffer.wrap(bytes);
        int flags = entry.get();
        type = TYPES[flags & TYPE_MASK];
        deadline = (flags & HAS_DEADLINE) == 0 ? NO_DEADLINE : entry.getLong();
        id = (flags & HAS_ID) == 0 ? NO_ID : entry.getLong();
        if ((flags & HAS_NAME) != 0) {
            name = Varints.getPrefixed(entry);
        }
        fields = (flags & HAS_FIELD_DEADLINES) == 0 ? null : FieldDeadlines.Summary.read(entry);
        size = Varints.get(entry);
        stored = true;
        wasDocument = isDocument();
        storedDeadline = deadline;
        storedFieldDeadline = earliestFieldDeadline();
        return entry.position();
    }

    byte[] entryKey() {
        return cell.key();
    }
}
