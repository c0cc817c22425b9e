package dev.logkv.cli.migrate.verify;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects writes to a migration's source by comparing its per-command call counts before and after
 * the copy. Unlike a replication offset, a master's counts do not change when keys expire.
 *
 * <p>A health check may keep incrementing one key, the <em>health counter</em>. The counts do not
 * name keys, but if that counter has grown by exactly the number of {@code INCR} calls, no call was
 * for another key. Any other command that raises the counter is itself reported.
 */
public final class SourceWrites {

    /** The commands that a master sends to its replicas for an expired key. */
    public static final Set<String> EXPIRY_COMMANDS = Set.of("del", "unlink", "hdel");

    private static final int ATTEMPTS_MAX = 100;

    /** A master's calls of each command, and the health counter's value at the same time. */
    private record Counts(Map<String, Long> calls, long counter) {}

    private final Deployment source;
    private final Deployment target;
    private final byte @Nullable [] counter;
    private final Inventory inventory;

    /**
     * Whether the source is a replica that may have expiring keys. Its call counts then include the
     * deletions that its master sends for expired keys.
     */
    private final boolean countsExpiry;

    private final Map<Endpoint, Counts> before = new HashMap<>();

    /**
     * Records each master's command counts, as the baseline for {@link #since}. {@code counter} is
     * the key of {@code --health-counter}, if any.
     */
    public SourceWrites(Deployment source, Deployment target, byte @Nullable [] counter) {
        this.counter = counter;
        this.source = source;
        this.target = target;
        inventory = new Inventory(source);
        countsExpiry =
                inventory.isReplica()
                        && (!inventory.isListComplete()
                                || inventory.databases().stream()
                                        .anyMatch(database -> inventory.mortalCount(database) > 0));
        source.topology().masters().forEach(master -> before.put(master, counts(master)));
    }

    /** Returns the number of calls of each write command since this object was created. */
    public SortedMap<String, Long> since() {
        SortedMap<String, Long> writes = new TreeMap<>();
        for (Endpoint master : source.topology().masters()) {
            Counts first = before.get(master);
            if (first == null) {
                continue;
            }
            Counts last = counts(master);
            for (Map.Entry<String, Long> calls : last.calls().entrySet()) {
                String command = calls.getKey();
                long added = calls.getValue() - first.calls().getOrDefault(command, 0L);
                if (added > 0
                        && !(command.equals("incr") && added == last.counter() - first.counter())
                        && !(countsExpiry && EXPIRY_COMMANDS.contains(command))
                        && isWrite(master, command)) {
                    writes.merge(command, added, Long::sum);
                }
            }
        }
        return writes;
    }

    /**
     * Reads a master's call counts and the health counter. Retries if the health counter changes
     * while the call counts are being read.
     */
    private Counts counts(Endpoint master) {
        if (counter == null || !source.owner(counter).equals(master)) {
            return new Counts(inventory.calls(master), 0);
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            long value = counterValue();
            Map<String, Long> calls = inventory.calls(master);
            if (value == counterValue()) {
                return new Counts(calls, value);
            }
        }
        throw CommandFailure.unusable("the key of --health-counter changes too often");
    }

    /**
     * Returns the health counter's value, or 0 if there is no such key. Database 0 must be
     * selected. Throws if the value is negative: if the key then expired, the rise to 0 would be
     * mistaken for increments.
     */
    public long counterValue() {
        Reply value = counter == null ? new Reply(null) : source.call(Request.of("GET", counter));
        if (!value.isNull() && !value.text().matches("\\d{1,18}")) {
            throw CommandFailure.usage("the key of --health-counter does not hold a count");
        }
        return value.isNull() ? 0 : value.number();
    }

    /** Returns whether every master reports the calls of its commands. */
    public boolean areVisible() {
        return before.values().stream().noneMatch(counts -> counts.calls().isEmpty());
    }

    /**
     * Asks the target if the source hides its commands. A command that neither describes may write.
     */
    private boolean isWrite(Endpoint node, String command) {
        Reply reply = source.call(node, "COMMAND", "INFO", command);
        if (reply.refusal() != null || reply.at(0).isNull()) {
            reply = target.call(Request.keyless("COMMAND", "INFO", command));
        }
        return reply.refusal() != null
                || reply.at(0).isNull()
                || reply.at(0).at(2).list().stream().anyMatch(flag -> flag.text().equals("write"));
    }
}
