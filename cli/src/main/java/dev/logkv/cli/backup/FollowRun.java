package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Runs {@code backup --follow} until Ctrl-C. A shutdown hook delays the exit until the current copy
 * step has ended and its result is printed.
 */
final class FollowRun {

    private final Streams streams;
    private final Backup backup;

    private final StaleReplica staleness;

    /** Whether the store is its cluster's only shard, so the backup must cover all keys. */
    private final boolean isWholeCluster;

    private final CountDownLatch ended = new CountDownLatch(1);

    /** The number of the newest backup that has been reported. */
    private long told;

    FollowRun(Streams streams, Backup backup, StaleReplica staleness, boolean isWholeCluster) {
        this.isWholeCluster = isWholeCluster;
        this.streams = streams;
        this.backup = backup;

        this.staleness = staleness;
    }

    int run(Path store, Duration every, int keep, boolean isQuiet) {
        Thread atExit = Thread.ofPlatform().name("logkv-follow-end").unstarted(this::end);
        Runtime.getRuntime().addShutdownHook(atExit);
        try (var progress =
                ProgressBar.on(streams, "follow", ProgressBar.UNKNOWN, Humanize::bytes)) {
            progress.printLines(!isQuiet);
            // A shard split may be noticed only after the next backup has pruned older backups.
            // Keep at least two, so that the last backup with all keys survives.
            int kept = isWholeCluster ? Math.max(2, keep) : keep;
            backup.withProgress((done, total) -> making(done, total, progress))
                    .follow(store, every, kept, made -> goesOn(made, progress));
            return ExitCodes.INTERRUPTED;
        } finally {
            ended.countDown();
            forget(atExit);
        }
    }

    /** Reports progress, and lets Ctrl-C abort a backup in progress, which can take long. */
    private void making(long done, long total, ProgressBar progress) {
        streams.checkInterrupted();
        progress.update(done, total);
    }

    private boolean goesOn(Backup.Created made, ProgressBar progress) {
        // Stop the periodic progress lines after the first backup, or they would go on forever.
        progress.printLines(false);
        staleness.check();
        staleness.checkSlots(made.number() != told, isWholeCluster);
        boolean isOver = streams.isInterrupted();
        if (made.number() != told || isOver) {
            progress.close();
            if (told == 0) {
                BackupText.warning(backup.list()).ifPresent(streams::say);
                streams.say(
                        "new writes are added to the current backup until the next backup starts; to restore the state reported on a line below, use its sequence number");
            }
            told = made.number();
            streams.out().line(BackupText.summary(made, backup.location()));
            streams.out().flush();
        }
        progress.update(made.newBytes(), ProgressBar.UNKNOWN);
        return !isOver;
    }

    private void end() {
        streams.interrupt();
        try {
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void forget(Thread atExit) {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // the JVM is already shutting down
        }
    }
}
