package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The consumers of a {@link StreamGroup}. Other records refer to a consumer by a number that is
 * never reused, so its name, which may be long, is written only once. Not thread-safe.
 */
final class StreamConsumers {

    /** The number that no consumer has. */
    static final long NONE = 0;

    /** The active time of a consumer that has never got an entry. */
    static final long NEVER = -1;

    /**
     * The state of a consumer.
     *
     * @param seenMillis when it last tried to read or claim entries, since the epoch
     * @param activeMillis when a read or claim last gave it a pending entry, or {@link #NEVER}
     */
    record State(long number, long seenMillis, long activeMillis, long pendingCount) {}

    private final Elements elements;
    private final long group;
    private long count;
    private long created;

    StreamConsumers(Elements elements, long group, ByteBuffer fields) {
        this.elements = elements;
        this.group = group;
        count = Varints.get(fields);
        created = Varints.get(fields);
    }

    long count() {
        return count;
    }

    /** Returns a consumer's number, or {@link #NONE}. */
    long find(byte[] name) {
        byte[] number = elements.get(numberKey(name));
        return number == null ? NONE : Varints.get(ByteBuffer.wrap(number));
    }

    byte[] name(long consumer) {
        return Objects.requireNonNull(elements.get(nameKey(consumer)), "a consumer has no name");
    }

    /** Visits the consumers in the order of their stored names. */
    void forEach(Consumer<State> visitor) {
        try (Scan scan =
                elements.scan(Range.prefix(StreamKeys.in(group, StreamKeys.CONSUMER_NUMBER)))) {
            while (scan.next()) {
                visitor.accept(state(Varints.get(ByteBuffer.wrap(scan.value()))));
            }
        }
    }

    void encode(ByteBuffer fields) {
        Varints.put(fields, count);
        Varints.put(fields, created);
    }

    boolean exists(long consumer) {
        return elements.contains(stateKey(consumer));
    }

    State state(long consumer) {
        ByteBuffer fields =
                ByteBuffer.wrap(
                        Objects.requireNonNull(
                                elements.get(stateKey(consumer)), "a consumer has no state"));
        long seen = Varints.get(fields);
        long pending = Varints.get(fields);
        return new State(
                consumer, seen, fields.hasRemaining() ? Varints.get(fields) - 1 : seen, pending);
    }

    long create(byte[] name, long now) {
        count++;
        created++;
        elements.put(numberKey(name), Varints.encode(created));
        elements.put(nameKey(created), name);
        store(created, now, NEVER, 0);
        return created;
    }

    void setTimes(long consumer, long seenMillis, long activeMillis) {
        store(consumer, seenMillis, activeMillis, state(consumer).pendingCount());
    }

    void addPending(long consumer, long more) {
        State state = state(consumer);
        store(consumer, state.seenMillis(), state.activeMillis(), state.pendingCount() + more);
    }

    void delete(byte[] name, long consumer) {
        count--;
        elements.delete(numberKey(name));
        elements.delete(nameKey(consumer));
        elements.delete(stateKey(consumer));
    }

    /**
     * Stores a consumer's state. The active time is omitted if it equals the seen time. It comes
     * last, so that earlier releases ignore it.
     */
    private void store(long consumer, long seen, long active, long pending) {
        elements.put(
                stateKey(consumer),
                active == seen
                        ? Varints.encode(seen, pending)
                        : Varints.encode(seen, pending, active + 1));
    }

    private byte[] numberKey(byte[] name) {
        return Bytes.concat(StreamKeys.in(group, StreamKeys.CONSUMER_NUMBER), Names.stored(name));
    }

    private byte[] nameKey(long consumer) {
        return StreamKeys.in(group, StreamKeys.CONSUMER_NAME, consumer);
    }

    private byte[] stateKey(long consumer) {
        return StreamKeys.in(group, StreamKeys.CONSUMER_STATE, consumer);
    }
}
