package dev.logkv.kafka.streams;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.WindowRangeQuery;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.ReadOnlySessionStore;
import org.apache.kafka.streams.state.SessionStore;
import org.jspecify.annotations.Nullable;

/** A Kafka Streams session store. See {@link TimedKeys} for the key encoding. */
class LogKVSessionStore extends TimedStore implements SessionStore<Bytes, byte[]> {

    /** The upper time bound that stands for no limit. */
    private static final long MAX = Long.MAX_VALUE;

    private LogKVSessionStore(SessionSupplier settings) {
        super(settings, TimedKeys.SESSION_SUFFIX_BYTES);
    }

    private LogKVSessionStore(LogKVSessionStore store, IsolationLevel level) {
        super(store, level);
    }

    /**
     * Creates a store with the marker interface from which Kafka Streams infers the value format.
     */
    static LogKVSessionStore of(SessionSupplier settings) {
        return settings.values() == ValueFormat.HEADERS
                ? new WithHeaders(settings)
                : new LogKVSessionStore(settings);
    }

    private static final class WithHeaders extends LogKVSessionStore implements HeadersBytesStore {
        WithHeaders(SessionSupplier settings) {
            super(settings);
        }
    }

    @Override
    public ReadOnlySessionStore<Bytes, byte[]> readOnly(IsolationLevel isolationLevel) {
        return new LogKVSessionStore(this, isolationLevel);
    }

    @Override
    public void put(Windowed<Bytes> sessionKey, byte @Nullable [] aggregate) {
        store(changelogKey(sessionKey), aggregate);
    }

    @Override
    public void remove(Windowed<Bytes> sessionKey) {
        // As in Kafka's stores, a removal advances stream time, but not the input position that
        // interactive queries see.
        time.observe(sessionKey.window().end());
        write(changelogKey(sessionKey), null);
    }

    private static byte[] changelogKey(Windowed<Bytes> session) {
        return changelogKey(session.key(), session.window().start(), session.window().end());
    }

    private static byte[] changelogKey(Bytes key, long start, long end) {
        return ByteBuffer.allocate(key.get().length + TimedKeys.SESSION_SUFFIX_BYTES)
                .put(key.get())
                .putLong(end)
                .putLong(start)
                .array();
    }

    @Override
    public byte @Nullable [] fetchSession(Bytes key, long sessionStartTime, long sessionEndTime) {
        return sessionEndTime < time.earliest()
                ? null
                : bucket().get(
                                keys.stored(changelogKey(key, sessionStartTime, sessionEndTime)),
                                level);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
            long earliestSessionEndTime, long latestSessionEndTime) {
        // Includes expired sessions: the operator fetches them as final results when they expire.
        long earliest = Math.max(earliestSessionEndTime, time.earliestKept());
        Selection wanted = new Selection(null, null, earliest, latestSessionEndTime);
        return new Entries<>(bucket(), level, byTime(wanted, true, this::session));
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
            Bytes key, long earliestSessionEndTime, long latestSessionStartTime) {
        Objects.requireNonNull(key, "key");
        return sessions(key, key, earliestSessionEndTime, latestSessionStartTime, true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
            Bytes key, long earliestSessionEndTime, long latestSessionStartTime) {
        Objects.requireNonNull(key, "key");
        return sessions(key, key, earliestSessionEndTime, latestSessionStartTime, false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
            @Nullable Bytes keyFrom,
            @Nullable Bytes keyTo,
            long earliestSessionEndTime,
            long latestSessionStartTime) {
        return sessions(keyFrom, keyTo, earliestSessionEndTime, latestSessionStartTime, true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
            @Nullable Bytes keyFrom,
            @Nullable Bytes keyTo,
            long earliestSessionEndTime,
            long latestSessionStartTime) {
        return sessions(keyFrom, keyTo, earliestSessionEndTime, latestSessionStartTime, false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes key) {
        return findSessions(key, 0, MAX);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes key) {
        return backwardFindSessions(key, 0, MAX);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo) {
        return findSessions(keyFrom, keyTo, 0, MAX);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo) {
        return backwardFindSessions(keyFrom, keyTo, 0, MAX);
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> sessions(
            @Nullable Bytes keyFrom,
            @Nullable Bytes keyTo,
            long earliestEnd,
            long latestStart,
            boolean isForward) {
        Selection wanted =
                new Selection(keyFrom, keyTo, Math.max(earliestEnd, time.earliest()), MAX);
        Function<byte[], @Nullable Windowed<Bytes>> convert =
                storedKey -> startOf(storedKey) <= latestStart ? session(storedKey) : null;
        return new Entries<>(bucket(), level, byKey(wanted, isForward, convert));
    }

    private Windowed<Bytes> session(byte[] storedKey) {
        return new Windowed<>(
                keys.keyOf(storedKey),
                new SessionWindow(startOf(storedKey), keys.timeOf(storedKey)));
    }

    private static long startOf(byte[] storedKey) {
        return ByteBuffer.wrap(storedKey).getLong(storedKey.length - Long.BYTES);
    }

    // Kafka Streams passes the query's keys in serialized form.
    @Override
    @Nullable Supplier<@Nullable Object> answerTo(Query<?> query, IsolationLevel isolationLevel) {
        if (query instanceof WindowRangeQuery<?, ?> ofKey && ofKey.getKey().isPresent()) {
            ReadOnlySessionStore<Bytes, byte[]> view = readOnly(isolationLevel);
            return () -> view.fetch((Bytes) ofKey.getKey().get());
        }
        return null;
    }
}
