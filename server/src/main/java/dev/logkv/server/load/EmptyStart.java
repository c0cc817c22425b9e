package dev.logkv.server.load;

import dev.logkv.Backup;
import dev.logkv.engine.tool.ServerBackups;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server or a new cluster from starting empty beside its own backups, as after the loss of
 * its volume.
 *
 * @param restore restores the newest backup into a directory; null to refuse the start instead
 */
public record EmptyStart(Backup repository, @Nullable Consumer<Path> restore) {
    /** The file that marks a node's directory, and is named like a manifest. */
    private static final String NODE_MARKER = "999999999999.manifest";

    /** The file that marks a store whose restore is unfinished. */
    private static final String RESTORING = "restore.tmp";

    /**
     * Returns whether a directory has data, after restoring it if necessary. It reads the
     * repository only for a directory without data, so that a restart works during an outage.
     *
     * @param advice where to give {@code --restore-if-empty}, as the end of a sentence
     * @throws IllegalStateException if there are backups, and no way to restore them
     * @throws IllegalArgumentException if the repository's directory or its key is missing
     * @throws dev.logkv.LogKVException if the repository cannot be read
     */
    public boolean fill(Path directory, String advice) {
        if (hasData(directory)) {
            return true;
        }
        if (repository.shards().stream().allMatch(shard -> repository.shard(shard).isEmpty())
                && repository.isEmpty()) {
            checkMounted(directory);
            System.getLogger(EmptyStart.class.getName())
                    .log(
                            System.Logger.Level.INFO,
                            "there is no backup in "
                                    + repository.location()
                                    + ", so the store starts empty");
            return false;
        }
        if (restore == null) {
            throw new IllegalStateException(
                    "there is no data to serve, but %s has backups. To restore them, add --restore-if-empty (ServerOptions.Builder.restoreIfEmpty)%s. To start empty, use a new repository"
                            .formatted(repository.location(), advice));
        }
        restore.accept(directory);
        return true;
    }

    private static boolean hasData(Path directory) {
        List<String> names = list(directory);
        return !list(directory.resolve("shards")).isEmpty()
                || (!names.contains(RESTORING)
                        && names.stream()
                                .anyMatch(name ->
                                        name.endsWith(".manifest") && !name.equals(NODE_MARKER)));
    }

    /**
     * Refuses a missing directory, unless no restore is wanted and it cannot be on a missing disk.
     */
    private void checkMounted(Path directory) {
        Optional<Path> local = ServerBackups.directory(repository);
        if (local.isEmpty()) {
            return;
        }
        Path path = local.get().toAbsolutePath().normalize();
        if (!Files.isDirectory(path)
                && !(restore == null
                        && Files.notExists(path)
                        && isAvailable(path.resolveSibling(""), directory))) {
            throw new IllegalArgumentException(
                    "the backup directory %s is missing or inaccessible. Mount it, or create it before the first start"
                            .formatted(path));
        }
    }

    /** Returns false for a directory that is missing, or may be a mount point without its disk. */
    private static boolean isAvailable(Path parent, Path store) {
        try {
            return Files.isDirectory(parent)
                    && (!list(parent).isEmpty()
                            || store.toAbsolutePath().normalize().startsWith(parent)
                            || !Files.getFileStore(parent)
                                    .equals(Files.getFileStore(parent.resolve(".."))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
