package dev.logkv.cli.migrate;

import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects writes to the source by the servers' counts of commands. Unlike a replication offset,
 * those are not changed by expiry.
 */
final class SourceWrites {

    /** What a master sends to its replicas for an expired key. */
    static final Set<String> EXPIRY_COMMANDS = Set.of("del", "unlink", "hdel");

    private final Deployment source;
    private final Inventory inventory;

    /** Whether it is a replica with deadlines, which counts its master's expiry as commands. */
    private final boolean countsExpiry;

    private final Map<Endpoint, Map<String, Long>> before = new HashMap<>();

    /** Takes the first counts. */
    SourceWrites(Deployment source) {
        this.source = source;
        inventory = new Inventory(source);
        countsExpiry =
                inventory.isReplica()
                        && (!inventory.isListComplete()
                                || inventory.databases().stream()
                                        .anyMatch(database -> inventory.mortalCount(database) > 0));
        source.topology().masters().forEach(master -> before.put(master, inventory.calls(master)));
    }

    /** Returns how often each write command was called since. */
    SortedMap<String, Long> since() {

        SortedMap<String, Long> writes = new TreeMap<>();
        for (Endpoint master : source.topology().masters()) {
            Map<String, Long> first = before.get(master);
            if (first == null) {
                continue;
            }
            inventory
                    .calls(master)
                    .forEach(
                            (command, count) -> {
                                long added = count - first.getOrDefault(command, 0L);
                                if (added > 0
                                        && !(countsExpiry && EXPIRY_COMMANDS.contains(command))
                                        && isWrite(master, command)) {
                                    writes.merge(command, added, Long::sum);
                                }
                            });
        }
        return writes;
    }

    private boolean isWrite(Endpoint node, String command) {
        Reply reply = source.call(node, "COMMAND", "INFO", command);
        return reply.refusal() == null
                && !reply.at(0).isNull()
                && reply.at(0).at(2).list().stream().anyMatch(flag -> flag.text().equals("write"));
    }
}
