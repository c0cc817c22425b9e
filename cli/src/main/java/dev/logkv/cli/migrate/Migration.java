package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.Report.Kind;
import dev.logkv.server.client.Endpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The phases of a migration: checks, emptying the target, the copy and the verification. */
final class Migration implements AutoCloseable {

    private final Deployment source;
    private final Deployment target;
    private final Inventory from;
    private final Inventory to;
    private final Progress progress;
    private final Report report;
    private volatile boolean hasWritten;

    Migration(Login source, Login target, Duration timeout, Streams streams, boolean isQuiet) {
        this.source = new Deployment(source, timeout);
        this.target = new Deployment(target, timeout);
        from = new Inventory(this.source);
        to = new Inventory(this.target);
        progress = new Progress(streams, isQuiet, timeout, this.source::receivedBytes);
        report = new Report(progress);
    }

    Report report() {
        return report;
    }

    /** Says what an early end leaves behind. May be called by any thread. */
    String state() {
        return hasWritten
                ? "the target is incomplete; repeat the command with --replace"
                : "the target is unchanged";
    }

    void run(boolean replace) {
        try {
            migrate(replace);
        } catch (Outage | Refusal | CommandFailure e) {
            if (e instanceof CommandFailure && !hasWritten) {
                throw e;
            }
            CommandFailure failure =
                    CommandFailure.unusable(e.getMessage() + (hasWritten ? "; " + state() : ""));
            failure.initCause(e);
            throw failure;
        } finally {
            progress.close();
        }
    }

    /** Failures before the first write are not retried: they are probably mistakes. */
    private void migrate(boolean replace) {
        checkServers();
        var writes = new SourceWrites(source);
        var losses = new SourceLosses(from);
        long keyCount = from.allKeyCount();
        List<byte[]> buckets = from.buckets();
        List<byte[]> replaced = from.isLogKV() ? to.buckets() : List.of();
        boolean isOccupied = checkContent(replace, keyCount, buckets, replaced);
        var job =
                new Job(
                        source,
                        target,
                        new Clocks(source, target),
                        to.argumentBytesMax(),
                        progress,
                        report);
        announce(job, keyCount, buckets.size());
        reportDefinitions();
        if (from.mayHideBuckets()) {
            report.add(
                    Kind.NOT_COPIED,
                    Subject.SOURCE,
                    "any buckets that its user may not read; grant bucket%R~*");
        }
        hasWritten = true;
        if (isOccupied) {
            progress.repeat(() -> empty(replaced));
        }

        progress.begin("copying", keyCount);
        report.copiedKeys =
                eachDatabase(index -> progress.retry(() -> new KeyCopier(job, index)).run());
        progress.begin("copying buckets", ProgressBar.UNKNOWN);
        report.copiedEntries =
                eachBucket(this::sourceBuckets, bucket -> new BucketCopier(job, bucket).copy());

        progress.begin("verifying", keyCount);
        report.verifiedKeys =
                eachDatabase(index -> progress.retry(() -> new KeyVerifier(job, index)).run());
        progress.begin("verifying buckets", ProgressBar.UNKNOWN);
        report.verifiedEntries =
                eachBucket(this::allBuckets, bucket -> new BucketCopier(job, bucket).verify());
        reportWrites(progress.retry(writes::since));
        progress.retry(losses::since)
                .ifPresent(keys -> report.add(Kind.NOT_COPIED, Subject.SOURCE, keys));
    }

    private void checkServers() {
        source.checkAddresses();
        target.checkAddresses();
        Set<String> sourceIds = from.identities();
        Set<String> targetIds = to.identities();
        if (!Collections.disjoint(sourceIds, targetIds)) {
            throw CommandFailure.usage(
                    "the source and the target are the same server or cluster, or replicas of it");
        }
        if (sourceIds.isEmpty() && targetIds.isEmpty()) {
            throw CommandFailure.unusable(
                    "neither server has a run_id in INFO, so they might be the same one");
        }
        if (!target.topology().isCluster() && to.values("replication", "role").contains("slave")) {
            throw CommandFailure.usage("the target is a replica; name its master");
        }
        if (!to.isAtLeast(6, 2)) {
            throw CommandFailure.unusable("the target is older than Redis 6.2");
        }
    }

    /** Returns whether the target has data, which may then be deleted. */
    private boolean checkContent(
            boolean replace, long keyCount, List<byte[]> buckets, List<byte[]> replaced) {
        long keys = to.allKeyCount();
        long filled = filledCount(target, replaced);
        if (keys + filled == 0) {
            return false;
        }
        String content =
                Report.count(keys, "key", "keys")
                        + (filled == 0 ? "" : " and " + Report.count(filled, "bucket", "buckets"));
        if (keyCount == 0 && filledCount(source, buckets) == 0) {
            throw CommandFailure.usage(
                    "the source is empty and the target has " + content + "; are they swapped?");
        }
        if (!replace) {
            throw CommandFailure.usage(
                    "the target is not empty: it has " + content + "; --replace deletes its data");
        }
        return true;
    }

    private static long filledCount(Deployment side, List<byte[]> buckets) {
        return buckets.stream().filter(bucket -> !BucketCopier.isEmpty(side, bucket)).count();
    }

    private void announce(Job job, long keyCount, int bucketCount) {
        progress.say(
                "copying %s%s; the source must stay idle until this command ends"
                        .formatted(
                                Report.count(keyCount, "key", "keys"),
                                bucketCount == 0
                                        ? ""
                                        : " and "
                                                + Report.count(bucketCount, "bucket", "buckets")));
        if (from.optional("COMMAND", "INFO", "SET").isEmpty()) {
            progress.warn("the source refuses COMMAND INFO, so writes to it may go unnoticed");
        }
        if (from.values("replication", "master_link_status").contains("down")) {
            progress.warn(
                    "the source is a replica that has lost its master, so its data may be old");
        }
        long shift = job.clocks().largestShift();
        report.clockShiftMillis = shift;
        if (shift != 0) {
            progress.warn(
                    "the target's clock is %s %s the source's; deadlines are shifted to keep each time to live"
                            .formatted(
                                    Humanize.clock(Math.round(Math.abs(shift) / 1e3)),
                                    shift > 0 ? "ahead of" : "behind"));
        }
    }

    /** Names what the source stores outside its keys. */
    private void reportDefinitions() {
        if (!from.isLogKV() && from.denies("FUNCTION", "LIST")) {
            progress.warn(
                    "the source denies FUNCTION LIST; any functions that it has are not copied");
        }
        Stream.concat(
                        from.optional("FUNCTION", "LIST").stream()
                                .map(library -> library.field("library_name").bytes())
                                .map(name -> "the function library " + Subject.quote(name)),
                        from.optional("FT._LIST").stream()
                                .map(index -> "the search index " + Subject.quote(index.bytes())))
                .distinct()
                .forEach(definition -> report.add(Kind.NOT_COPIED, Subject.SOURCE, definition));
    }

    private void empty(List<byte[]> buckets) {
        target.refresh();
        target.callMasters("FLUSHALL").forEach(Reply::check);
        for (byte[] bucket : buckets) {
            target.call(Request.of("KV.DELRANGE", bucket, "PREFIX", "")).check();
        }
    }

    private long eachDatabase(IntToLongFunction work) {
        long sum = 0;
        for (int index : progress.retry(this::allDatabases)) {
            source.select(index);
            target.select(index);
            if (progress.retry(() -> bothHave(index))) {
                sum += work.applyAsLong(index);
            }
        }
        source.select(0);
        target.select(0);
        return sum;
    }

    /** Includes the target's, because a source that restarts may lose a whole database. */
    private Set<Integer> allDatabases() {
        Set<Integer> indexes = from.databases();
        indexes.addAll(to.databases());
        return indexes;
    }

    private boolean bothHave(int database) {
        long keyCount;
        try {
            keyCount = from.keyCount();
        } catch (Refusal e) {
            report.add(Kind.DIFFERS, Subject.database(database), e.reason());
            return false;
        }
        try {
            to.keyCount();
            return true;
        } catch (Refusal e) {
            String keys = Report.count(keyCount, "key", "keys");
            report.add(Kind.NOT_COPIED, Subject.database(database), keys + "; " + e.reason());
            return false;
        }
    }

    private long eachBucket(Supplier<Collection<byte[]>> buckets, ToLongFunction<byte[]> work) {
        boolean hasBuckets = progress.retry(to::isLogKV);
        long sum = 0;
        for (byte[] bucket : progress.retry(buckets)) {
            if (hasBuckets) {
                sum += work.applyAsLong(bucket);
            } else {
                report.add(Kind.NOT_COPIED, Subject.bucket(bucket), "only LogKV has buckets");
            }
        }
        return sum;
    }

    /** With a Redis source, the target's buckets are not part of the migration. */
    private Collection<byte[]> allBuckets() {
        Set<byte[]> names = new TreeSet<>(Arrays::compareUnsigned);
        names.addAll(sourceBuckets());
        if (from.isLogKV()) {
            names.addAll(to.buckets());
        }
        return names;
    }

    /** A node lists only the buckets of the shards that it leads. */
    private List<byte[]> sourceBuckets() {
        Map<Integer, Endpoint> owners = source.refresh().owners();
        List<byte[]> buckets = from.buckets();
        if (!owners.equals(source.refresh().owners())) {
            throw new Outage("a master of the source has changed", null);
        }
        return buckets;
    }

    private void reportWrites(Map<String, Long> writes) {
        if (!writes.isEmpty()) {
            String calls =
                    writes.entrySet().stream()
                            .map(call -> Humanize.count(call.getValue()) + " " + call.getKey())
                            .collect(Collectors.joining(", "));
            report.add(
                    Kind.NOT_IDLE,
                    Subject.SOURCE,
                    "it ran write commands meanwhile (%s); stop its writers, and repeat the command with --replace"
                            .formatted(calls));
        }
    }

    @Override
    public void close() {
        source.close();
        target.close();
    }
}
