package dev.logkv.cli.migrate;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Asks a deployment what it is and what it holds. */
final class Inventory {

    private static final Pattern DATABASE = Pattern.compile("db(\\d+)");

    /** Redis's default of {@code proto-max-bulk-len}. */
    private static final long ARGUMENT_BYTES_MAX = 512 << 20;

    private final Deployment deployment;

    Inventory(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Returns the values that the masters have for a field of {@code INFO}. */
    List<String> values(String section, String field) {
        return deployment.callMasters("INFO", section).stream()
                .flatMap(reply -> Stream.ofNullable(reply.info().get(field)))
                .toList();
    }

    boolean isLogKV() {
        return !values("server", "logkv_version").isEmpty();
    }

    /** Returns whether all masters claim to be at least a version of Redis. */
    boolean isAtLeast(int... version) {
        return values("server", "redis_version").stream()
                .map(text -> Stream.of(text.split("\\D+")).mapToInt(Integer::parseInt).toArray())
                .allMatch(actual -> Arrays.compare(actual, version) >= 0);
    }

    /** Returns ids of which it shares one with itself at another address, and with its replicas. */
    Set<String> identities() {
        Set<String> ids = new HashSet<>(deployment.topology().members().values());
        ids.addAll(values("server", "run_id"));
        ids.addAll(values("replication", "master_replid"));
        return ids;
    }

    /** Returns the indexes of the databases that have keys. */
    SortedSet<Integer> databases() {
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

    /** Returns the number of keys in all databases. */
    long allKeyCount() {
        long count = 0;
        for (int index : databases()) {
            deployment.select(index);
            count += keyCount();
        }
        deployment.select(0);
        return count;
    }

    /** Returns the number of keys in the selected database, with undeleted expired ones. */
    long keyCount() {
        return deployment.callMasters("DBSIZE").stream().mapToLong(Reply::number).sum();
    }

    /** Returns an upper bound for the number of keys with a deadline. */
    long expiringCount(int database) {
        return sum(database, "expires");
    }

    /** Returns whether a hash has fields with a deadline, as in Redis 7.4 and Valkey 9. */
    boolean hasExpiringFields(int database) {
        return sum(database, "subexpiry") + sum(database, "keys_with_volatile_items") > 0;
    }

    private long sum(int database, String counter) {
        return values("keyspace", "db" + database).stream()
                .mapToLong(line -> counter(line, counter))
                .sum();
    }

    /** Reads a number from a value of {@code INFO} such as {@code keys=2,expires=1}, or 0. */
    static long counter(String line, String name) {
        return Stream.of(line.split(","))
                .filter(part -> part.startsWith(name + "="))
                .mapToLong(part -> Long.parseLong(part.substring(name.length() + 1)))
                .sum();
    }

    /** Returns the names of the ordinary buckets. Redis has none. */
    List<byte[]> buckets() {
        if (!isLogKV()) {
            return List.of();
        }
        return deployment.callMasters("KV.BUCKETS").stream()
                .flatMap(reply -> reply.strings().stream())
                .toList();
    }

    /**
     * Returns whether the user may not read every bucket, so that {@link #buckets} may omit some.
     */
    boolean mayHideBuckets() {
        if (!isLogKV()) {
            return false;
        }
        // Only a pattern for all buckets matches this name.
        byte[] name = {1};
        return deployment.call(Request.of("KV.GET", name, "")).refusal() != null;
    }

    /** Returns the elements of the masters' replies to a command that they may lack or deny. */
    List<Reply> optional(Object... command) {
        return deployment.callMasters(command).stream()
                .filter(reply -> reply.refusal() == null)
                .flatMap(reply -> reply.list().stream())
                .filter(element -> !element.isNull())
                .toList();
    }

    /** Returns whether the user lacks the permission for a command. */
    boolean denies(Object... command) {
        return deployment.callMasters(command).stream()
                .flatMap(reply -> Stream.ofNullable(reply.refusal()))
                .anyMatch(refusal -> refusal.reason().contains("NOPERM"));
    }

    /** Returns the size of the largest argument. A server closes the connection at a larger one. */
    long argumentBytesMax() {
        LongStream configured =
                deployment.callMasters("CONFIG", "GET", "proto-max-bulk-len").stream()
                        .filter(reply -> reply.refusal() == null && reply.list().size() == 2)
                        .mapToLong(reply -> reply.at(1).number());
        // A LogKV server's default, for a user without access to CONFIG.
        LongStream byHeap =
                values("memory", "heap_max").stream().mapToLong(heap -> Long.parseLong(heap) / 12);
        return LongStream.concat(configured, byHeap).min().orElse(ARGUMENT_BYTES_MAX);
    }
}
