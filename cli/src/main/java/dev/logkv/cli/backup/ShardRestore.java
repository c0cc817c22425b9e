package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.server.ClusterBackups;
import dev.logkv.server.ClusterBackups.StaleSlots;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts {@link ClusterBackups} to the commands that restore: their output and their exit codes.
 */
public final class ShardRestore {
    private ShardRestore() {}

    /**
     * Returns the shards to restore, or an empty list for a standalone store. Loads {@link
     * ClusterBackups} only if the repository has shards, because the launcher may otherwise have
     * omitted the cluster's jars.
     */
    public static List<Integer> shardsOf(Backup repository, @Nullable Instant time) {
        return repository.shards().isEmpty()
                ? List.of()
                : ClusterBackups.load().shardsInUse(repository, time);
    }

    /** Restores all shards, and returns a summary line for each. */
    public static List<String> run(
            Backup repository,
            Path target,
            @Nullable Instant time,
            boolean allowsStaleSlots,
            Consumer<String> warnings) {
        NodeLayout.checkWritable(target);
        StaleSlots staleSlots = allowsStaleSlots ? StaleSlots.ALLOW : StaleSlots.REFUSE;
        try {
            return ClusterBackups.load()
                    .restore(repository, target, time, staleSlots, warnings)
                    .stream()
                    .map(restored -> BackupText.summary(restored, restored.store()))
                    .toList();
        } catch (CancellationException interrupted) {
            throw interrupted;
        } catch (IllegalStateException refusal) {
            throw CommandFailure.unusable(refusal);
        }
    }
}
