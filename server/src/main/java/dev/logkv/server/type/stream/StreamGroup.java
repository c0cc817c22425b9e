package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of a stream, as a mutable handle for one command. Its consumers and pending
 * entries are stored under its number, and changes to them are written immediately. The caller
 * {@linkplain #save saves} the group after any change. Not thread-safe.
 */
final class StreamGroup {
    private static final int ENCODED_BYTES_MAX = StreamId.BYTES + 6 * Varints.BYTES_MAX;

    /**
     * The minimum interval between updates of a consumer's seen time by reads that return nothing.
     * It keeps idle polling from causing a commit each time.
     */
    private static final long SEEN_RESOLUTION_MILLIS = 100;

    private final StreamValue stream;
    private final Elements elements;
    private final byte[] key;
    private final long number;
    private final StreamConsumers consumers;
    private final PendingEntries pending;
    private StreamId lastId;
    private long entriesRead;

    StreamGroup(StreamValue stream, byte[] key, byte[] encoded) {
        ByteBuffer fields = ByteBuffer.wrap(encoded);
        this.stream = stream;
        this.key = key;
        elements = stream.item().elements();
        number = Varints.get(fields);
        lastId = StreamId.decode(fields);
        entriesRead = Varints.get(fields) - 1;
        consumers = new StreamConsumers(elements, number, fields);
        pending = new PendingEntries(elements, number, consumers, fields);
    }

    /** Returns a stream's group, or null. */
    static @Nullable StreamGroup find(StreamValue stream, byte[] name) {
        if (stream.groupCount() == 0) {
            return null;
        }
        byte[] key = keyOf(name);
        byte[] encoded = stream.item().elements().get(key);
        return encoded == null ? null : new StreamGroup(stream, key, encoded);
    }

    /** Adds a group that is absent, creating the stream if needed. The caller saves both. */
    static StreamGroup create(StreamValue stream, byte[] name) {
        long number = stream.addGroup();
        if (Names.isLong(name.length)) {
            stream.item().elements().put(StreamKeys.in(number, StreamKeys.GROUP_NAME), name);
        }
        // Zeros are the encoding of an empty group.
        return new StreamGroup(
                stream, keyOf(name), Arrays.copyOf(Varints.encode(number), ENCODED_BYTES_MAX));
    }

    /** Visits a stream's groups in the order of their stored names, and returns their number. */
    static long forEach(StreamValue stream, Consumer<StreamGroup> visitor) {
        long count = 0;
        if (stream.groupCount() > 0) {
            try (Scan scan = stream.item().elements().scan(Range.prefix(StreamKeys.GROUP))) {
                for (; scan.next(); count++) {
                    visitor.accept(new StreamGroup(stream, scan.key(), scan.value()));
                }
            }
        }
        return count;
    }

    long number() {
        return number;
    }

    StreamValue stream() {
        return stream;
    }

    byte[] name() {
        byte[] stored = Arrays.copyOfRange(key, StreamKeys.GROUP.length, key.length);
        return Names.isLong(stored.length)
                ? Objects.requireNonNull(
                        elements.get(StreamKeys.in(number, StreamKeys.GROUP_NAME)),
                        "a group has no full name")
                : stored;
    }

    StreamConsumers consumers() {
        return consumers;
    }

    PendingEntries pending() {
        return pending;
    }

    /** Returns the id after which the entries are new to the group. */
    StreamId lastId() {
        return lastId;
    }

    /** Returns the position of {@link #lastId} in the stream, or {@link StreamValue#UNKNOWN}. */
    long entriesRead() {
        return entriesRead;
    }

    /**
     * Returns the number of entries that are new to the group, or empty if it cannot be determined.
     */
    OptionalLong lag() {
        if (stream.length() == 0
                || (stream.firstId().isAfter(lastId) && !stream.hasHolesFrom(lastId))) {
            return OptionalLong.of(stream.length());
        }
        long read =
                stream.entriesAdded() != 0 && isCounted() ? entriesRead : stream.positionOf(lastId);
        return read == StreamValue.UNKNOWN
                ? OptionalLong.empty()
                : OptionalLong.of(stream.entriesAdded() - read);
    }

    void setPosition(StreamId last, long read) {
        lastId = last;
        entriesRead = read;
    }

    /** Moves past the next new entry. */
    void advanceTo(StreamId id) {
        if (isCounted()) {
            entriesRead++;
        } else if (stream.entriesAdded() != 0) {
            entriesRead = stream.positionOf(id);
        }
        lastId = id;
    }

    /** Returns a consumer's number. If it is absent, it is created and the group is saved. */
    long join(byte[] name) {
        long consumer = consumers.find(name);
        if (consumer == StreamConsumers.NONE) {
            consumer = createConsumer(name);
            save();
        }
        return consumer;
    }

    /**
     * Records that a consumer has tried to read or claim. The group need not be saved for this.
     *
     * @param served whether it has got entries
     * @param active whether those have become its pending entries
     */
    void recordAttempt(long consumer, boolean served, boolean active) {
        long now = stream.item().keyspace().now();
        if (active) {
            consumers.setTimes(consumer, now, now);
            return;
        }
        StreamConsumers.State state = consumers.state(consumer);
        if (served || Math.abs(now - state.seenMillis()) >= SEEN_RESOLUTION_MILLIS) {
            consumers.setTimes(consumer, now, state.activeMillis());
        }
    }

    /**
     * Removes pending entries and saves the group. Returns the indexes in {@code ids} of the
     * entries that were pending.
     */
    BitSet acknowledge(List<StreamId> ids) {
        var found = new BitSet();
        for (int i = 0; i < ids.size(); i++) {
            Pending entry = pending.get(ids.get(i));
            if (entry != null) {
                pending.remove(entry);
                found.set(i);
            }
        }
        if (!found.isEmpty()) {
            save();
        }
        return found;
    }

    /** Adds a consumer that is absent, reports the event, and returns its number. */
    long createConsumer(byte[] name) {
        Item item = stream.item();
        item.notify(Type.STREAM.eventClass(), "xgroup-createconsumer");
        return consumers.create(name, item.keyspace().now());
    }

    /** Deletes a consumer with its pending entries, and returns their number. */
    long deleteConsumer(byte[] name, long consumer) {
        long count = pending.abandon(consumer);
        consumers.delete(name, consumer);
        return count;
    }

    void save() {
        pending.purge(stream.item().keyspace().overlay());
        ByteBuffer fields = ByteBuffer.allocate(ENCODED_BYTES_MAX);
        Varints.put(fields, number);
        Varints.put(lastId.encode(fields), entriesRead + 1);
        consumers.encode(fields);
        pending.encode(fields);
        elements.put(key, Arrays.copyOf(fields.array(), fields.position()));
    }

    /** Deletes the group, in a time that does not depend on its size. The caller saves the key. */
    void destroy() {
        elements.delete(key);
        elements.deleteRange(Range.prefix(StreamKeys.in(number)));
        stream.removeGroup();
    }

    /**
     * Returns whether {@link #entriesRead} can simply be incremented for each entry read: it is
     * known, and no unread entry has been deleted.
     */
    private boolean isCounted() {
        return entriesRead != StreamValue.UNKNOWN
                && !stream.firstId().isAfter(lastId)
                && !stream.hasHolesFrom(lastId);
    }

    private static byte[] keyOf(byte[] name) {
        return Bytes.concat(StreamKeys.GROUP, Names.stored(name));
    }
}
