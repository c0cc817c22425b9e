package dev.logkv.server.search;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.aggregate.Output;
import dev.logkv.server.search.aggregate.Row;
import dev.logkv.server.search.query.Query;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The open cursors of a server. A cursor has the remaining rows of an aggregation, but neither
 * their documents nor a snapshot. An idle one is removed by a later call. Thread-safe.
 */
final class Cursors {
    /**
     * The state of a cursor between two commands. Immutable.
     *
     * @param language that of the query's stems, or null
     * @param bytes the estimated heap size
     */
    record Cursor(
            long indexId,
            Query query,
            @Nullable String language,
            Output output,
            long total,
            List<Row> rows,
            long bytes,
            int pageRows,
            long idleMillisMax) {
        Cursor from(int position) {
            return new Cursor(
                    indexId,
                    query,
                    language,
                    output,
                    total,
                    rows.subList(position, rows.size()),
                    bytes,
                    pageRows,
                    idleMillisMax);
        }
    }

    private record Entry(Cursor cursor, long deadline) {}

    /** Redis's limit for the cursors of one index. */
    static final int PER_INDEX_MAX = 128;

    /** Redis's default and limit for {@code MAXIDLE}. */
    static final int IDLE_MILLIS_MAX = 300_000;

    private final Map<Long, Entry> byId = new HashMap<>();

    /** Returns an id for a new cursor, or fails if there is no room for it. */
    synchronized long admit(Cursor cursor, long bytesMax, long now) {
        if (count(cursor.indexId(), now) >= PER_INDEX_MAX
                || cursor.bytes()
                                + byId.values().stream()
                                        .mapToLong(entry -> entry.cursor().bytes())
                                        .sum()
                        > bytesMax) {
            throw new CommandException(
                    "ERR too many cursors are open, or they take too much memory; read each to its end, or use FT.CURSOR DEL or MAXIDLE");
        }
        // JavaScript's numbers must be able to hold it.
        return ThreadLocalRandom.current().nextLong(1, 1L << 53);
    }

    /** Returns how many cursors an index has, and removes the idle ones of all indexes. */
    synchronized long count(long indexId, long now) {
        byId.values().removeIf(entry -> entry.deadline() < now);
        return byId.values().stream().filter(entry -> entry.cursor().indexId() == indexId).count();
    }

    synchronized @Nullable Cursor find(long id, long indexId, long now) {
        Entry entry = byId.get(id);
        return entry != null && entry.deadline() >= now && entry.cursor().indexId() == indexId
                ? entry.cursor()
                : null;
    }

    /** Adds or replaces a cursor, or with null removes it. */
    synchronized void set(long id, @Nullable Cursor cursor, long now) {
        if (cursor == null) {
            byId.remove(id);
        } else {
            byId.put(id, new Entry(cursor, now + cursor.idleMillisMax()));
        }
    }

    synchronized void removeAll(long indexId) {
        byId.values().removeIf(entry -> entry.cursor().indexId() == indexId);
    }
}
