package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Spool;
import dev.logkv.cli.migrate.copy.Migration;
import dev.logkv.cli.migrate.copy.MissingCommands;
import dev.logkv.cli.migrate.copy.Snapshot;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.Libraries;
import dev.logkv.cli.migrate.write.SearchIndexes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Migrates a source that is still being written to, by acting as its replica.
 *
 * <p>One invariant makes it correct: every key either has been found equal since its last change,
 * or is in {@link ChangedKeys}. The verified snapshot establishes it, the {@link Replayer}
 * maintains it, and the {@link Cutover} empties the queue while nothing changes. So replaying need
 * not be exact. If a command goes wrong, the {@link Reconciler} copies its keys again. That covers
 * unsupported commands, commands that span the target's shards, lost replies, and keys that expired
 * in the target before the command arrived. {@link RefusedCommands} reports the errors that the
 * application would get from the target too.
 */
public final class Follower {
    private static final int SNAPSHOTS_MAX = 5;
    private static final long CHANGED_KEYS_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    /**
     * The delay between verification passes is {@link #REST_MIN} plus this multiple of the last
     * pass's duration. The delay limits the load on the source.
     */
    private static final int REST_FACTOR = 3;

    private static final Duration REST_MIN = Duration.ofSeconds(1);

    private final Migration migration;
    private final Login login;
    private final Deployment source;
    private final ProgressReporter progress;
    private final CutoverRequest request;
    private final Destination target;
    private final Libraries libraries;
    private final SearchIndexes indexes;
    private final Cutover cutover;
    private final RefusedCommands refused;
    private final MissingCommands missing;
    private boolean isOccupied;

    /** Connects to the source and the target, and checks that both suit a live migration. */
    public Follower(
            Migration migration, Login login, CutoverRequest request, Cutover.Options options) {
        this.migration = migration;
        this.login = login;
        this.request = request;
        progress = migration.progress;
        source = migration.openSource(login);
        checkSource(source);
        isOccupied =
                migration.checkContent(
                        () -> migration.databases.sourceKeyCount(new Inventory(source)) == 0,
                        List.of());
        target = migration.destination(source);
        libraries = new Libraries(target, migration.replaces);
        indexes = new SearchIndexes(source, target, migration.replaces);
        cutover = new Cutover(source, target, options, migration.timeout);
        refused = new RefusedCommands(source, target);
        missing = new MissingCommands(source, migration);
    }

    public void run() throws IOException {
        missing.check();
        for (int snapshots = 1; ; snapshots++) {
            try (var link = new ReplicaLink(login, migration.timeout, progress);
                    var probe =
                            progress.retry(() ->
                                    new SourceProbe(
                                            login, migration.timeout, source, link, progress));
                    var changed = new ChangedKeys(CHANGED_KEYS_BYTES)) {
                follow(link, probe, changed);
                return;
            } catch (Resync e) {
                if (snapshots == SNAPSHOTS_MAX) {
                    throw CommandFailure.unusable(
                            e.getMessage() + "; giving up after " + snapshots + " snapshots");
                }
                progress.warn(e.getMessage() + "; starting again from a new snapshot");
            }
        }
    }

    private static void checkSource(Deployment source) {
        var inventory = new Inventory(source);
        if (inventory.isLogKV() || source.topology().isCluster()) {
            throw CommandFailure.usage(
                    "--follow needs a Redis or Valkey that is not a cluster; stop the writers, and migrate without it");
        }
        if (!inventory.values("replication", "role").contains("master")) {
            throw CommandFailure.usage(
                    "--follow needs a master, and INFO replication does not show the source as one");
        }
        // Try the needed commands now, to detect missing permissions before the long copy. The key
        // has an unusual name, so that DUMP succeeds only if the user may read all keys.
        source.run(
                        List.of(
                                Request.keyless("COMMAND", "INFO", "SET"),
                                Request.keyless("SELECT", 0),
                                Request.keyless("MULTI"),
                                Request.of("DUMP", new byte[] {1}),
                                Request.keyless("EXEC")),
                        null)
                .forEach(Reply::check);
    }

    private void follow(ReplicaLink link, SourceProbe probe, ChangedKeys changed)
            throws IOException {
        long snapshotNanos = Pace.REAL.nanos();
        TargetWatch watch = copySnapshot(link);
        var replayer = new Replayer(link, source, target, changed, watch, refused, snapshotNanos);
        var reconciler =
                new Reconciler(
                        target,
                        changed,
                        probe,
                        replayer,
                        () -> {
                            watch.check();
                            refused.checkScripts();
                            missing.check();
                        },
                        () -> {
                            libraries.copy(progress.retry(() -> Libraries.of(source)));
                            indexes.copy();
                        });
        Supplier<String> status =
                () ->
                        "following: lag %s and %s; %s to verify%s%s"
                                .formatted(
                                        Humanize.time(replayer.lagNanos()),
                                        Humanize.bytes(
                                                link.receivedOffset() - link.appliedOffset()),
                                        Report.count(
                                                changed.count(), "changed key", "changed keys"),
                                        refused.status(),
                                        target.report.missingStatus());
        progress.describe(status);
        reconciler.pass();
        progress.say(status.get());
        if (target.report.hasProblems()) {
            progress.warn(
                    "the copy has the problems above, so the source will not be paused; to accept these problems, stop the source's writers and "
                            + request.instruction());
        } else {
            progress.say("ready; for the cutover, " + request.instruction());
        }
        awaitRequest(reconciler);
        progress.say("cutting over");
        changed.distrustAll();
        cutover.run(reconciler, replayer, refused);
    }

    private TargetWatch copySnapshot(ReplicaLink link) throws IOException {
        try (FileChannel file = Spool.temporaryFile();
                Arena arena = Arena.ofConfined()) {
            progress.repeat(() -> link.start(file));
            var snapshot =
                    new Snapshot(
                            Spool.map(file, arena),
                            "the source's snapshot",
                            migration.databases,
                            progress);
            request.checkPossible();
            target.checkJson(snapshot::hasDocuments);
            progress.say(
                    "copying a snapshot of " + Report.count(snapshot.keyCount(), "key", "keys"));
            migration.beginWriting(isOccupied, List.of());
            isOccupied = true;
            TargetWatch watch = progress.retry(() -> new TargetWatch(target));
            indexes.copy(snapshot.indexes());
            snapshot.copyTo(target, libraries);
            return watch;
        }
    }

    private void awaitRequest(Reconciler reconciler) {
        Duration rest = REST_MIN;
        for (long since = Pace.REAL.nanos(); !request.isMade(); Pace.REAL.pause()) {
            reconciler.catchUp();
            if (Pace.REAL.hasPassed(rest, since)) {
                rest = REST_MIN.plus(reconciler.pass().multipliedBy(REST_FACTOR));
                since = Pace.REAL.nanos();
            }
        }
    }
}
