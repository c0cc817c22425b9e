package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.write.BucketCopier;
import dev.logkv.cli.migrate.write.Destination;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that all migrations share: checking the target, emptying it, and explaining failures.
 */
public final class Migration implements AutoCloseable {
    /** A {@link ScanCopy}, a {@link FileCopy} or a {@code Follower}. */
    public interface Work {
        void run() throws IOException;
    }

    final Deployment target;
    public final Databases databases;
    public final ProgressReporter progress;
    public final Report report;
    public final Duration timeout;
    public final boolean replaces;

    private final Inventory to;
    private @Nullable Deployment openedSource;

    /** Describes the target's state if the migration stops now; null before the first write. */
    private volatile @Nullable String remains;

    public Migration(
            Login target,
            Databases databases,
            Duration timeout,
            boolean replaces,
            Streams streams,
            boolean isQuiet) {
        this.databases = databases;
        this.target = new Deployment(target, timeout, true);
        this.timeout = timeout;
        this.replaces = replaces;
        to = new Inventory(this.target);
        progress = new ProgressReporter(streams, isQuiet, timeout);
        report = new Report(progress);
    }

    /** Describes the target's state if the migration stops now. May be called by any thread. */
    public String state() {
        return Objects.requireNonNullElse(remains, "the target is unchanged");
    }

    public void run(Work work) {
        try {
            work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (Outage | Refusal | CommandFailure e) {
            if (e instanceof CommandFailure && remains == null) {
                throw e;
            }
            CommandFailure failure =
                    CommandFailure.unusable(
                            e.getMessage() + (remains == null ? "" : "; " + remains));
            failure.initCause(e);
            throw failure;
        } finally {
            progress.close();
        }
    }

    /** Connects to the source, and checks both sides. */
    public Deployment openSource(Login login) {
        var source = new Deployment(login, timeout, false);
        openedSource = source;
        source.checkAddresses();
        Set<String> sourceIds = new Inventory(source).identities();
        target.checkAddresses();
        Set<String> targetIds = to.identities();
        if (!Collections.disjoint(sourceIds, targetIds)) {
            throw CommandFailure.usage(
                    "the source and the target are the same server or cluster, or replicas of it");
        }
        if (sourceIds.isEmpty() && targetIds.isEmpty()) {
            throw CommandFailure.unusable(
                    "neither server has a run_id in INFO, so the source and the target might be the same server");
        }
        checkTarget();
        databases.checkOmitted(new Inventory(source).databases(), progress);
        return source;
    }

    void checkTarget() {
        target.checkAddresses();
        if (to.isReplica()) {
            throw CommandFailure.usage("the target is a replica; give the URL of its master");
        }
        if (!to.isAtLeast(6, 2)) {
            throw CommandFailure.unusable("the target is older than Redis 6.2");
        }
    }

    /**
     * Returns whether the target has data that must be deleted first. Throws instead if it has data
     * and either the source is empty or {@code --replace} was not given.
     */
    public boolean checkContent(BooleanSupplier isSourceEmpty, List<byte[]> replaced) {
        long keys = databases.targetKeyCount(to);
        long filled = filledCount(target, replaced);
        if (keys + filled == 0) {
            return false;
        }
        String content =
                Report.count(keys, "key", "keys")
                        + (filled == 0 ? "" : " and " + Report.count(filled, "bucket", "buckets"));
        if (isSourceEmpty.getAsBoolean()) {
            throw CommandFailure.usage(
                    "the source is empty and the target has " + content + "; are they swapped?");
        }
        if (!replaces) {
            throw CommandFailure.usage(
                    "the target is not empty: it has " + content + "; --replace deletes its data");
        }
        return true;
    }

    static long filledCount(Deployment side, List<byte[]> buckets) {
        return buckets.stream().filter(bucket -> !BucketCopier.isEmpty(side, bucket)).count();
    }

    /**
     * Creates the {@link Destination}, and warns if the target's clock differs from the source's.
     *
     * @param source the source, or null if it is a file
     */
    public Destination destination(@Nullable Deployment source) {
        var clocks = new Clocks(source, target);
        long shift = clocks.largestShift();
        report.clockShiftMillis = shift;
        if (shift != 0) {
            progress.warn(
                    "the target's clock is %s %s the source's; expiry times are shifted to keep each time to live"
                            .formatted(
                                    Humanize.clock(Math.round(Math.abs(shift) / 1e3)),
                                    shift > 0 ? "ahead of" : "behind"));
        }
        return new Destination(target, databases, clocks, progress, report);
    }

    /**
     * Marks the target as incomplete. If it has data, empties its selected databases and the given
     * buckets.
     */
    public void beginWriting(boolean isOccupied, List<byte[]> buckets) {
        remains = "the target is incomplete; repeat the command with --replace";
        if (isOccupied) {
            progress.repeat(() -> empty(buckets));
        }
    }

    void beginMerging() {
        remains =
                "some keys may not be copied yet; delete any keys %s* in the target, and repeat the command"
                        .formatted(KeyMerger.PREFIX);
    }

    private void empty(List<byte[]> buckets) {
        databases.empty(target);
        for (byte[] bucket : buckets) {
            target.call(Request.of("KV.DELRANGE", bucket, "PREFIX", "")).check();
        }
    }

    @Override
    public void close() {
        if (openedSource != null) {
            openedSource.close();
        }
        target.close();
    }
}
