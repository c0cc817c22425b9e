package dev.logkv.server.node;

import dev.logkv.server.acl.Denial;
import java.util.LinkedHashMap;
import java.util.stream.Stream;

/** The most recent denials, for {@code ACL LOG}. Repetitions are counted in one entry. */
public final class DenialLog {

    /**
     * What was denied to a user.
     *
     * @param context {@code toplevel}, {@code multi} or {@code lua}
     */
    public record Event(Denial.Reason reason, String context, String object, String user) {}

    /**
     * An event and its number of occurrences. {@code millis} (epoch time) and {@code client}
     * describe the latest occurrence.
     */
    public record Entry(
            long id, Event event, long count, long firstMillis, long millis, String client) {}

    private static final int ENTRIES_MAX = 128;
    private static final long REPETITION_MILLIS_MAX = 60_000;

    /**
     * The maximum length of a stored client description, which could otherwise contain arbitrarily
     * long names.
     */
    private static final int CLIENT_CHARS_MAX = 1 << 10;

    private final LinkedHashMap<Event, Entry> entries = new LinkedHashMap<>();
    private long nextId;

    DenialLog() {}

    /** Returns the entries, newest first. */
    public Stream<Entry> entries() {
        return entries.sequencedValues().reversed().stream();
    }

    public void clear() {
        entries.clear();
    }

    /** Truncates a client description to {@link #CLIENT_CHARS_MAX} characters. */
    static String abbreviate(String client) {
        return client.substring(0, Math.min(client.length(), CLIENT_CHARS_MAX));
    }

    void add(Event event, long now, String client) {
        Entry earlier = entries.remove(event);
        entries.put(
                event,
                earlier != null && now - earlier.millis() <= REPETITION_MILLIS_MAX
                        ? new Entry(
                                earlier.id(),
                                event,
                                earlier.count() + 1,
                                earlier.firstMillis(),
                                now,
                                client)
                        : new Entry(nextId++, event, 1, now, now, client));
        if (entries.size() > ENTRIES_MAX) {
            entries.pollFirstEntry();
        }
    }
}
