package dev.logkv.cli.serve;

import dev.logkv.Backup;
import dev.logkv.ProgressListener;
import dev.logkv.cli.backup.BackupText;
import dev.logkv.cli.backup.ShardRestore;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.console.Humanize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Implements {@code --restore-if-empty}: restores the newest state into a directory without data.
 */
final class StartupRestore implements Consumer<Path>, ProgressListener {
    /**
     * The most by which the restored state may be older than the newest one, if the end of the log
     * is lost, as in a replica of the bucket that is behind.
     */
    private static final Duration LOSS_MAX = Duration.ofMinutes(1);

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Backup given;
    private final boolean foundsCluster;
    private long reportedNanos;

    StartupRestore(Backup given, boolean foundsCluster) {
        this.given = given;
        this.foundsCluster = foundsCluster;
    }

    @Override
    public void accept(Path directory) {
        if (NodeLayout.isNode(directory)) {
            throw CommandFailure.usage(
                    directory
                            + " is left from an attempt to join a cluster; restore into an empty directory");
        }
        NodeLayout.checkWritable(directory);
        reportedNanos = System.nanoTime();
        Backup repository = given.withProgress(this).allowingLoss(LOSS_MAX, ServerLog::warn);
        if (ShardRestore.shardsOf(repository, null).stream()
                .allMatch(shard -> repository.shard(shard).isEmpty())) {
            repository
                    .restoreIfEmpty(directory)
                    .ifPresent(restored -> ServerLog.info(BackupText.summary(restored, directory)));
        } else if (foundsCluster) {
            ShardRestore.run(repository, directory, null, false, ServerLog::warn)
                    .forEach(ServerLog::info);
        } else {
            throw CommandFailure.usage(
                    repository.location() + " has the backups of a cluster; add --cluster-init");
        }
    }

    @Override
    public void progress(long bytesDone, long bytesTotal) {
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            ServerLog.info(
                    "restored " + Humanize.bytes(bytesDone) + " of " + Humanize.bytes(bytesTotal));
        }
    }
}
