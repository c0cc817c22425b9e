package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.read.KeyScan;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.read.ScannedKeys;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.verify.KeyVerifier;
import dev.logkv.cli.migrate.verify.MasterLink;
import dev.logkv.cli.migrate.verify.NameSums;
import dev.logkv.cli.migrate.verify.SourceLosses;
import dev.logkv.cli.migrate.verify.SourceWrites;
import dev.logkv.cli.migrate.write.BucketCopier;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.KeyWriter;
import dev.logkv.cli.migrate.write.Libraries;
import dev.logkv.cli.migrate.write.SearchIndexes;
import dev.logkv.server.client.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A migration from an idle server, whose keys are scanned: once to copy, and once to verify. With a
 * {@link Match}, one scan does both.
 */
public final class ScanCopy {
    private final Migration migration;
    private final Deployment source;
    private final Deployment target;
    private final Databases databases;
    private final Inventory from;
    private final Inventory to;
    private final ProgressReporter progress;
    private final Report report;
    private final SourceWrites writes;
    private final SourceLosses losses;
    private final MissingCommands missing;

    /** The key of {@code --health-counter}, which is copied but not compared. */
    private final byte @Nullable [] counter;

    public ScanCopy(Migration migration, Login login, @Nullable String healthCounter) {
        counter = healthCounter == null ? null : healthCounter.getBytes(StandardCharsets.UTF_8);
        this.migration = migration;
        source = migration.openSource(login);
        target = migration.target;
        databases = migration.databases;
        from = new Inventory(source);
        to = new Inventory(target);
        progress = migration.progress;
        report = migration.report;
        progress.measure(source::receivedBytes);
        writes = new SourceWrites(source, target, counter);
        if (!writes.areVisible()) {
            report.addUnseenWrites();
        }
        losses = new SourceLosses(from);
        missing = new MissingCommands(source, migration);
    }

    /**
     * Copies all selected data, and then verifies it. Failures before the first write are not
     * retried, because they probably come from wrong arguments.
     */
    public void run() {
        long keyCount = databases.sourceKeyCount(from);
        boolean hasBuckets = databases.isAll() && from.isLogKV();
        List<byte[]> buckets = hasBuckets ? from.buckets() : List.of();
        List<byte[]> replaced = hasBuckets ? to.buckets() : List.of();
        // Do not count the key of --health-counter as data. Otherwise a new source server with only
        // that key would not count as empty, and could replace the target's data.
        boolean hasKeys = keyCount > (databases.includes(0) && writes.counterValue() > 0 ? 1 : 0);
        boolean isOccupied =
                migration.checkContent(
                        () -> !hasKeys && Migration.filledCount(source, buckets) == 0, replaced);
        announce(keyCount, buckets.size());
        missing.check();
        var link = new MasterLink(source, progress, report);
        Destination copy = migration.destination(source);
        copy.checkJson(() -> hasDocuments(null));
        List<byte[]> libraries = libraries();

        if (hasBuckets && from.mayHideBuckets()) {
            report.add(
                    Kind.NOT_COPIED,
                    Subject.SOURCE,
                    "any buckets that its user may not read; grant bucket%R~*");
        }
        migration.beginWriting(isOccupied, replaced);
        new Libraries(copy, migration.replaces).copy(libraries);
        new SearchIndexes(source, copy, migration.replaces).copy();

        progress.begin("copying", keyCount);
        report.copiedKeys =
                eachDatabase(index ->
                        keys(copy, index).forEach(null, new KeyWriter(copy, index)::write));
        progress.begin("copying buckets", ProgressBar.UNKNOWN);
        report.copiedEntries =
                eachBucket(
                        this::sourceBuckets,
                        bucket -> new BucketCopier(source, copy, bucket).copy());

        progress.begin("verifying", keyCount);
        report.verifiedKeys = eachDatabase(index -> verify(copy, index));
        progress.begin("verifying buckets", ProgressBar.UNKNOWN);
        report.verifiedEntries =
                eachBucket(
                        this::allBuckets,
                        bucket -> new BucketCopier(source, copy, bucket).verify());
        checkSource(link);
    }

    /**
     * Copies or compares only the matching keys. The target may have other keys, and may be in use.
     */
    public void run(Match match) {
        report.isPartial = true;
        var link = new MasterLink(source, progress, report);
        Destination copy = migration.destination(source);
        if (!match.onlyCompares()) {
            copy.checkJson(() -> hasDocuments(match.glob()));
            migration.beginMerging();
        }
        progress.begin(match.onlyCompares() ? "comparing" : "copying", ProgressBar.UNKNOWN);
        IntToLongFunction merge =
                index ->
                        keys(copy, index)
                                .forEach(match.glob(), new KeyMerger(copy, index, match)::merge);
        if (eachDatabase(merge) == 0) {
            report.add(Kind.NOT_COPIED, Subject.SOURCE, "none of its keys matches the pattern");
        }
        checkSource(link);
    }

    private void checkSource(MasterLink link) {
        link.check(migration.timeout);
        Map<String, Long> calls = progress.retry(writes::since);
        String hint = "; if a health check runs 'incr KEY', add --health-counter KEY";
        report.addWrites(calls, counter == null && calls.containsKey("incr") ? hint : "");
        progress.retry(losses::since)
                .ifPresent(keys -> report.add(Kind.NOT_COPIED, Subject.SOURCE, keys));
        missing.check();
    }

    private void announce(long keyCount, int bucketCount) {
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
        if (!from.hasSection("commandstats")) {
            progress.warn("the source has no INFO commandstats, so writes to it may go unnoticed");
        }
    }

    private List<byte[]> libraries() {
        try {
            return Libraries.of(source);
        } catch (Refusal e) {
            List<String> counts = from.values("memory", "number_of_libraries");
            if (counts.stream().anyMatch(count -> !count.equals("0"))) {
                report.add(
                        Kind.NOT_COPIED, Subject.SOURCE, "its function libraries: " + e.reason());
            } else if (counts.isEmpty() && !e.isUnknownCommand()) {
                progress.warn(
                        "the source denies FUNCTION LIST; any functions that it has are not copied");
            }
            return List.of();
        }
    }

    /** Returns whether a selected database of the source has a document whose name matches. */
    private boolean hasDocuments(byte @Nullable [] pattern) {
        return progress.retry(() -> from.hasDocuments(databases.of(from, from), pattern));
    }

    private ScannedKeys keys(Destination copy, int database) {
        return progress.retry(() -> new ScannedKeys(source, database, copy.hasJson, progress));
    }

    /**
     * Compares one database on both sides, reports differences, and returns the number of equal
     * keys.
     *
     * <p>The target is also scanned for extra keys, unless equal key counts rule them out. The
     * counts are conclusive only if no key can have expired, and no health check can have added a
     * key.
     */
    private long verify(Destination copy, int database) {
        ScannedKeys keys = keys(copy, database);
        ToLongFunction<List<KeyState>> verifier =
                batch -> KeyVerifier.verify(copy, database, withoutCounter(database, batch)).size();
        var sums = new NameSums();
        long equal =
                keys.forEach(
                        null,
                        batch -> {
                            batch.forEach(key -> sums.add(key.name(), 1));
                            return verifier.applyAsLong(batch);
                        });
        long expiring =
                progress.retry(() ->
                        from.mortalCount(database) + to.mortalCount(databases.inTarget(database)));
        long expected = progress.retry(from::keyCount);
        long actual = progress.retry(to::keyCount);
        long tolerance = expiring + (counter == null ? 0 : 1);
        if (expected != actual || tolerance > 0 || report.hasProblems()) {
            forEachPossibleExtra(sums, names -> verifier.applyAsLong(keys.absentAmong(names)));
        }
        if (Math.abs(expected - actual) > tolerance + report.problemCount()) {
            report.add(
                    Kind.DIFFERS,
                    Subject.database(database),
                    "the source has %s keys, and the target %s"
                            .formatted(Humanize.count(expected), Humanize.count(actual)));
        }
        return equal;
    }

    /**
     * Visits the target's keys that the source may lack. Looking up every target key would read the
     * source in random order, which is slow if its data exceeds the page cache.
     *
     * @param sums the sums to which all of the source's key names were added
     */
    private void forEachPossibleExtra(NameSums sums, ToLongFunction<List<byte[]>> visitor) {
        var scan = new KeyScan(target, null, progress);
        scan.run(names -> {
            names.forEach(name -> sums.add(name, -1));
            return 0;
        });
        if (sums.hasDifferences()) {
            scan.run(names -> visitor.applyAsLong(names.stream().filter(sums::mayDiffer).toList()));
        }
    }

    /**
     * Returns a batch without the health check's counter key, which is in database 0 on each side.
     * A source key with the same name in another database is ordinary data and is kept, even if
     * that database is copied to database 0.
     */
    private List<KeyState> withoutCounter(int database, List<KeyState> batch) {
        Predicate<KeyState> isInDatabase0 =
                key -> database == 0 || (key.value() == null && databases.inTarget(database) == 0);
        return batch.stream()
                .filter(key -> !(Arrays.equals(key.name(), counter) && isInDatabase0.test(key)))
                .toList();
    }

    private long eachDatabase(IntToLongFunction work) {
        long sum = 0;
        for (int index : progress.retry(() -> databases.of(from, report.isPartial ? from : to))) {
            source.select(index);
            target.select(databases.inTarget(index));
            if (progress.retry(() -> bothHave(index))) {
                sum += work.applyAsLong(index);
            }
        }
        source.select(0);
        target.select(0);
        return sum;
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
        if (!databases.isAll()) {
            return 0;
        }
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

    /**
     * Returns the buckets to verify: the source's, and if the source is LogKV, also the target's.
     * With a Redis source, the target's buckets are not part of the migration.
     */
    private Collection<byte[]> allBuckets() {
        Set<byte[]> names = new TreeSet<>(Arrays::compareUnsigned);
        names.addAll(sourceBuckets());
        if (from.isLogKV()) {
            names.addAll(to.buckets());
        }
        return names;
    }

    /**
     * Returns the source's bucket names. Throws a retryable failure if a shard changed its leader
     * meanwhile, because each node lists only the buckets of the shards that it leads.
     */
    private List<byte[]> sourceBuckets() {
        Map<Integer, Endpoint> owners = source.refresh().owners();
        List<byte[]> buckets = from.buckets();
        if (!owners.equals(source.refresh().owners())) {
            throw new Outage("a master of the source has changed", null);
        }
        return buckets;
    }
}
