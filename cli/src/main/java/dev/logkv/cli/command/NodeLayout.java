package dev.logkv.cli.command;

import dev.logkv.engine.tool.EngineTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The layout of a cluster node's directory, which its backups mirror. The directory names are
 * duplicated from the cluster module, because most commands run without that module. Format:
 * docs/format/cluster.md.
 */
public final class NodeLayout {
    private static final String SHARDS = "shards";

    private NodeLayout() {}

    /** Returns whether a directory is the data directory of a cluster node. */
    public static boolean isNode(Path directory) {
        return EngineTools.isNodeDirectory(directory);
    }

    /**
     * Checks that a command may change or create the store in a directory.
     *
     * @throws CommandFailure if the directory belongs to a replica, whether or not its node runs
     */
    public static void checkWritable(Path store) {
        // Either the path or a shard's directory may be a symbolic link.
        for (Path path : List.of(store.toAbsolutePath().normalize(), realAncestor(store))) {
            for (Path part = path; part.getParent() != null; part = part.getParent()) {
                if (part.endsWith(SHARDS) && isNode(part.getParent())) {
                    throw CommandFailure.unusable(
                            ("%s belongs to the cluster node in %s, and only the cluster may change"
                                            + " it. Write with a Redis client, or to a copy from"
                                            + " 'logkv checkpoint'")
                                    .formatted(store, part.getParent()));
                }
            }
        }
    }

    /**
     * Throws if a restore into the directory was interrupted. The server would otherwise start
     * there with no data.
     */
    public static void checkRestoreFinished(Path directory) {
        if (Files.exists(directory.resolve("shards.tmp-restore")) && shards(directory).isEmpty()) {
            throw CommandFailure.unusable(
                    "the restore into " + directory + " was interrupted; run it again");
        }
    }

    /** Returns the real path of the longest part of a path that exists. */
    private static Path realAncestor(Path path) {
        Path absolute = path.toAbsolutePath();
        try {
            return absolute.toRealPath();
        } catch (IOException e) {
            Path parent = absolute.getParent();
            return parent == null ? absolute : realAncestor(parent);
        }
    }

    /** Returns the sorted numbers of the shards in a node's directory, or in its backups. */
    public static List<Integer> shards(Path directory) {
        if (!Files.isDirectory(directory.resolve(SHARDS))) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory.resolve(SHARDS))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.matches("0|[1-9][0-9]{0,4}"))
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a shard's subdirectory in a node's data directory or backup directory. */
    public static Path shard(Path directory, int shard) {
        return directory.resolve(SHARDS, Integer.toString(shard));
    }

    /** Returns the directory of a shard's store. */
    public static Path store(Path node, int shard) {
        return shard(node, shard).resolve("store");
    }
}
