package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.rdb.RdbDocument;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries a server or cluster for its version, capabilities, databases and key counts. */
public final class Inventory {

    private static final Pattern DATABASE = Pattern.compile("db(\\d+)");

    /** Redis's default of {@code proto-max-bulk-len}. */
    private static final long ARGUMENT_BYTES_MAX = 512 << 20;

    /**
     * The highest database number to probe. A server that accepts all numbers up to this one
     * probably ignores {@code SELECT}.
     */
    private static final int PROBED_DATABASES_MAX = 1024;

    /** The number of keys that one {@code SCAN} examines in the search for a JSON document. */
    private static final int SEARCHED_KEYS = 2000;

    private final Deployment deployment;

    public Inventory(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Returns the values that the masters have for a field of {@code INFO}. */
    public List<String> values(String section, String field) {
        return deployment.callMasters("INFO", section).stream()
                .flatMap(reply -> Stream.ofNullable(reply.info().get(field)))
                .toList();
    }

    public boolean isLogKV() {
        return !values("server", "logkv_version").isEmpty();
    }

    public boolean isValkey() {
        return !values("server", "valkey_version").isEmpty();
    }

    /** Returns whether the deployment is a standalone server that replicates another server. */
    public boolean isReplica() {
        return !deployment.topology().isCluster()
                && values("replication", "role").contains("slave");
    }

    /** Returns how often a node has run each command, by its name in lower case. */
    public Map<String, Long> calls(Endpoint node) {
        Map<String, Long> calls = new HashMap<>();
        Map<String, String> stats = deployment.call(node, "INFO", "commandstats").info();
        stats.forEach(
                (name, line) -> calls.put(name.replace("cmdstat_", ""), counter(line, "calls")));
        return calls;
    }

    public long callCount(Endpoint node, List<String> commands) {
        Map<String, Long> calls = calls(node);
        return commands.stream().mapToLong(name -> calls.getOrDefault(name, 0L)).sum();
    }

    /** Returns whether all masters report at least the given Redis version. */
    public boolean isAtLeast(int... version) {
        return values("server", "redis_version").stream()
                .map(text -> Stream.of(text.split("\\D+")).mapToInt(Integer::parseInt).toArray())
                .allMatch(actual -> Arrays.compare(actual, version) >= 0);
    }

    public boolean hasFieldDeadlines() {
        return knows(Request.of("HPEXPIRETIME", new byte[0], "FIELDS", 1, ""));
    }

    /** Returns whether the server has the JSON type. LogKV would log an unknown command. */
    public boolean hasJson() {
        Reply rows = deployment.call(Request.keyless("COMMAND", "INFO", "JSON.GET"));
        return rows.value() instanceof List<?> list
                ? list.stream().anyMatch(Objects::nonNull)
                : knows(Request.of("JSON.TYPE", new byte[0]));
    }

    /** Runs a harmless command, and returns whether the server has it. */
    public boolean knows(Request request) {
        Refusal refusal = deployment.call(request).refusal();
        return refusal == null || !refusal.isUnknownCommand();
    }

    /**
     * Returns why the server refuses scripts, or null if it runs them. {@code NOPERM} does not
     * count, because the migration's user may lack a permission that the application has.
     */
    public @Nullable Refusal scriptRefusal() {
        Refusal refusal = deployment.call(Request.keyless("EVAL", "return 1", 0)).refusal();
        return refusal == null || refusal.reason().contains("NOPERM") ? null : refusal;
    }

    /**
     * Returns the deployment's node, run and replication ids. Two deployments that share an id are
     * the same server or cluster, or replicas of it.
     */
    public Set<String> identities() {
        Set<String> ids = new HashSet<>(deployment.topology().members().values());
        ids.addAll(values("server", "run_id"));
        ids.addAll(values("replication", "master_replid"));
        return ids;
    }

    /** Returns whether all masters have a section of {@code INFO}. Proxies often lack some. */
    public boolean hasSection(String name) {
        return deployment.callMasters("INFO", name).stream()
                .allMatch(reply -> reply.text().toLowerCase(Locale.ROOT).contains("# " + name));
    }

    /** Returns whether {@code INFO keyspace} has all {@link #databases}. */
    public boolean isListComplete() {
        return listedDatabases().containsAll(databases());
    }

    /** Returns the indexes of the databases that have keys. Selects database 0. */
    public SortedSet<Integer> databases() {
        deployment.select(0);
        SortedSet<Integer> listed = listedDatabases();
        boolean hasSection = hasSection("keyspace");
        boolean isPlausible = hasSection && (listed.contains(0) || keyCount() == 0);
        return isPlausible && !listed.isEmpty() ? listed : probedDatabases(isPlausible);
    }

    /**
     * Finds the non-empty databases by selecting each in turn. A server without {@code SELECT} has
     * only database 0.
     *
     * @param seemsEmpty whether {@code INFO} shows no keys. If so, a failed probe is tolerated
     *     unless it has found a key
     */
    private SortedSet<Integer> probedDatabases(boolean seemsEmpty) {
        SortedSet<Integer> indexes = new TreeSet<>();
        String problem = "it accepts any number in SELECT";
        for (int index = 0; index <= PROBED_DATABASES_MAX; index++) {
            try {
                deployment.select(index);
                if (keyCount() > 0) {
                    indexes.add(index);
                }
            } catch (Refusal e) {
                if (index > 0
                        && (e.isUnknownCommand()
                                || e.reason().matches(".*(out of range|cluster mode).*"))) {
                    return indexes;
                }
                problem = e.reason();
                break;
            } finally {
                deployment.select(0);
            }
        }
        if (seemsEmpty && indexes.isEmpty()) {
            return indexes;
        }
        throw CommandFailure.unusable(
                "cannot find the databases of the %s: it has no INFO keyspace, and %s"
                        .formatted(deployment.side(), problem));
    }

    private SortedSet<Integer> listedDatabases() {
        SortedSet<Integer> indexes = new TreeSet<>();
        for (Reply reply : deployment.callMasters("INFO", "keyspace")) {
            for (String name : reply.info().keySet()) {
                Matcher database = DATABASE.matcher(name);
                if (database.matches()) {
                    indexes.add(Integer.valueOf(database.group(1)));
                }
            }
        }
        return indexes;
    }

    /** Returns the number of keys in some databases. Selects database 0. */
    long keyCount(Collection<Integer> indexes) {
        long count = 0;
        for (int index : indexes) {
            deployment.select(index);
            count += keyCount();
        }
        deployment.select(0);
        return count;
    }

    /**
     * Returns the number of keys in the selected database, including expired keys not yet deleted.
     */
    public long keyCount() {
        return deployment.callMasters("DBSIZE").stream().mapToLong(Reply::number).sum();
    }

    /** Returns an upper bound for the number of keys with a deadline. */
    public long expiringCount(int database) {
        return sum(database, "expires");
    }

    /** Returns the number of keys without a deadline. */
    public long lastingCount(int database) {
        return values("keyspace", "db" + database).stream()
                .mapToLong(line -> counter(line, "keys") - counter(line, "expires"))
                .sum();
    }

    /** Returns the number of hashes that have fields with a deadline. */
    public long expiringHashCount(int database) {
        return sum(database, "subexpiry") + sum(database, "keys_with_volatile_items");
    }

    /** Returns an upper bound for the number of keys that expiry can remove. */
    public long mortalCount(int database) {
        return expiringCount(database) + expiringHashCount(database);
    }

    public boolean mayHaveExpiringFields(int database) {
        return values("keyspace", "db" + database).isEmpty()
                ? hasFieldDeadlines()
                : expiringHashCount(database) > 0;
    }

    private long sum(int database, String counter) {
        return values("keyspace", "db" + database).stream()
                .mapToLong(line -> counter(line, counter))
                .sum();
    }

    /** Reads a number from a value of {@code INFO} such as {@code keys=2,expires=1}, or 0. */
    private static long counter(String line, String name) {
        return Stream.of(line.split(","))
                .filter(part -> part.startsWith(name + "="))
                .mapToLong(part -> Long.parseLong(part.substring(name.length() + 1)))
                .sum();
    }

    /**
     * Returns whether some databases have a JSON document. Without one, this scans all their keys,
     * unless the server lacks the type. Selects database 0.
     *
     * @param pattern selects the keys; null for all
     */
    public boolean hasDocuments(Collection<Integer> indexes, byte @Nullable [] pattern) {
        if (!hasJson()) {
            return false;
        }
        try {
            for (int index : indexes) {
                deployment.select(index);
                for (Endpoint master : deployment.topology().masters()) {
                    if (hasDocument(master, pattern == null ? "*" : pattern)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (Refusal _) {
            return false; // the copy reports each document that it finds
        } finally {
            deployment.select(0);
        }
    }

    private boolean hasDocument(Endpoint master, Object pattern) {
        Object[] scan = {
            "SCAN",
            ValueType.START,
            "MATCH",
            pattern,
            "COUNT",
            SEARCHED_KEYS,
            "TYPE",
            RdbDocument.TYPE
        };
        do {
            Reply page = deployment.call(master, scan);
            if (!page.at(1).list().isEmpty()) {
                return true;
            }
            scan[1] = page.at(0).text();
        } while (!scan[1].equals(ValueType.START));
        return false;
    }

    /** Returns the names of the ordinary buckets. Redis has none. */
    public List<byte[]> buckets() {
        if (!isLogKV()) {
            return List.of();
        }
        return deployment.callMasters("KV.BUCKETS").stream()
                .flatMap(reply -> reply.strings().stream())
                .toList();
    }

    /** Returns whether the user's permissions may hide some buckets from {@link #buckets}. */
    public boolean mayHideBuckets() {
        if (!isLogKV()) {
            return false;
        }
        // Probe with an unusual name, which only a permission for all buckets covers.
        byte[] name = {1};
        return deployment.call(Request.of("KV.GET", name, "")).refusal() != null;
    }

    /**
     * Runs a command on all masters, and returns the non-null elements of their replies. Masters
     * that lack or deny the command are ignored.
     */
    public List<Reply> optional(Object... command) {
        return deployment.callMasters(command).stream()
                .filter(reply -> reply.refusal() == null)
                .flatMap(reply -> reply.list().stream())
                .filter(element -> !element.isNull())
                .toList();
    }

    /** Returns the maximum argument size. A server closes a connection that exceeds it. */
    public long argumentBytesMax() {
        LongStream configured =
                deployment.callMasters("CONFIG", "GET", "proto-max-bulk-len").stream()
                        .filter(reply -> reply.refusal() == null && reply.list().size() == 2)
                        .mapToLong(reply -> reply.at(1).number());
        // Also derive LogKV's default limit from its heap size, in case the user may not run
        // CONFIG.
        LongStream byHeap =
                values("memory", "heap_max").stream().mapToLong(heap -> Long.parseLong(heap) / 12);
        return LongStream.concat(configured, byHeap).min().orElse(ARGUMENT_BYTES_MAX);
    }
}
