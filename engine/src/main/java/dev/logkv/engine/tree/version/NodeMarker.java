package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;

/**
 * The file that marks the directory of a cluster node, which is not a store. It is named like the
 * newest possible manifest, so that releases without a cluster refuse it as a newer format. Format:
 * docs/format/cluster.md.
 */
public final class NodeMarker {
    /** The marker's manifest number. On disk: never change. */
    public static final long NUMBER = 999_999_999_999L;

    private NodeMarker() {}

    /**
     * Checks that a directory's manifest is not the marker.
     *
     * @throws LogKVException.Io if it is
     */
    public static void checkIsNot(long manifestNumber, Directory directory) {
        if (manifestNumber == NUMBER) {
            throw new LogKVException.Io(
                    "%s belongs to a cluster node and is not a store. Start the node with 'logkv serve'; its stores are in %s"
                            .formatted(
                                    directory.path(), directory.path().resolve("shards/N/store")),
                    null);
        }
    }
}
