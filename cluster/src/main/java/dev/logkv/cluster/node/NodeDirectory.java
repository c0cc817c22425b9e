package dev.logkv.cluster.node;

import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.replica.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** The directory of a node, which is locked while this is open. */
final class NodeDirectory implements Closeable {
    private final Path root;
    private final FileChannel lock;

    /** Creates the directory if it is missing, and locks it. */
    NodeDirectory(Path root) throws IOException {
        this.root = root.toAbsolutePath();
        DurableFiles.createDirectories(node());
        lock =
                FileChannel.open(
                        node().resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            if (lock.tryLock() == null) {
                throw new OverlappingFileLockException();
            }
        } catch (OverlappingFileLockException e) {
            lock.close();
            throw new IllegalStateException("another node is running in " + root, e);
        }
    }

    /** Returns the identity in a directory, or null if it does not belong to a member. */
    static @Nullable Identity identity(Path root) throws IOException {
        byte[] bytes = DurableFiles.read(root.resolve("node").resolve("identity"));
        return bytes == null ? null : Identity.decode(bytes);
    }

    Path root() {
        return root;
    }

    Path node() {
        return root.resolve("node");
    }

    ShardDirectory shard(ShardId shard) {
        return new ShardDirectory(root.resolve("shards", Integer.toString(shard.index())), shard);
    }

    /** Makes this the directory of a member. */
    void becomeMember(Identity identity, Placement placement) throws IOException {
        save(placement);
        DurableFiles.write(node().resolve("identity"), identity.encode());
    }

    void save(Placement placement) throws IOException {
        DurableFiles.write(placementFile(), placement.encode());
    }

    /** Returns the newest placement that the node has seen. */
    Placement placement() throws IOException {
        byte[] bytes = DurableFiles.read(placementFile());
        if (bytes == null) {
            throw new IOException(placementFile() + " is missing");
        }
        return Placement.decode(bytes);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private Path placementFile() {
        return node().resolve("placement");
    }
}
