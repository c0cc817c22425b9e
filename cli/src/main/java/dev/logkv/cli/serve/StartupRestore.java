package dev.logkv.cli.serve;

import dev.logkv.Backup;
import dev.logkv.ProgressListener;
import dev.logkv.cli.backup.BackupText;
import dev.logkv.cli.backup.ShardRestore;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.console.Humanize;
import dev.logkv.server.spi.ClusterProvider;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@code --restore-if-empty}. If backups may exist but cannot be restored, the start
 * fails, because an empty server would mislead its clients.
 */
final class StartupRestore implements ProgressListener {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long reportedNanos = System.nanoTime();

    private StartupRestore() {}

    static void run(Backup given, Path directory, boolean foundsCluster) {
        if (!NodeLayout.shards(directory).isEmpty() || ClusterProvider.isMember(directory)) {
            return;
        }
        if (NodeLayout.isNode(directory)) {
            throw CommandFailure.usage(
                    directory
                            + " is left from an attempt to join a cluster; restore into an empty directory");
        }
        NodeLayout.checkWritable(directory);
        Backup repository =
                given.withProgress(new StartupRestore())
                        .allowingLoss(BackupText.LOSS_MAX, ServerLog::warn);
        // If the store exists, do not read the repository: a restart must work even while the
        // repository is unreachable.
        boolean hasStore = DiskStores.holdsFinishedStore(directory);
        if (!hasStore
                && ShardRestore.shardsOf(repository, null).stream()
                        .anyMatch(shard -> !repository.shard(shard).isEmpty())) {
            if (!foundsCluster) {
                throw CommandFailure.usage(
                        repository.location()
                                + " has the backups of a cluster; add --cluster-init");
            }
            ShardRestore.run(repository, directory, null, false, ServerLog::warn)
                    .forEach(ServerLog::info);
            return;
        }
        Optional<Backup.Restored> restored = repository.restoreIfEmpty(directory);
        if (restored.isPresent()) {
            ServerLog.info(BackupText.summary(restored.get(), directory));
        } else if (!hasStore) {
            ServerLog.info(
                    "there is no backup in "
                            + repository.location()
                            + ", so the store starts empty");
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
