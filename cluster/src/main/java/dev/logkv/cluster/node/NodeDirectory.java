package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.replica.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The directory of a node, which is locked while this is open. */
final class NodeDirectory implements Closeable {
    /** Precedes a placement that release 0.8.0 cannot follow, so that it refuses the directory. */
    private static final byte GUARD_VERSION = 2;

    private final Path root;
    private final FileChannel lock;

    /** Creates the directory if it is missing, and locks it. */
    NodeDirectory(Path root) throws IOException {
        this.root = root.toAbsolutePath();
        DurableFiles.createDirectories(node());
        DurableFiles.makePrivate(node());
        DurableFiles.makePrivate(this.root.resolve("shards"));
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
        } catch (IOException e) {
            lock.close();
            throw new IOException(
                    "the file system of %s cannot lock files (%s); use a directory on a local disk"
                            .formatted(root, e.getMessage()),
                    e);
        }
    }

    /** Returns the identity in a directory, or null if it does not belong to a member. */
    static @Nullable Identity identity(Path root) throws IOException {
        byte[] bytes = DurableFiles.read(root.resolve("node").resolve("identity"));
        return bytes == null ? null : Identity.decode(bytes);
    }

    /**
     * Returns the id that a node has saved while waiting for its peers in {@link Bootstrap}, or
     * null.
     */
    static @Nullable String candidate(Path root) throws IOException {
        byte[] bytes = DurableFiles.read(candidateFile(root));
        return bytes == null ? null : new Decoder(bytes, "the node's id").getString();
    }

    /**
     * Returns whether a node without an identity has begun to create replicas from a charter, or
     * has {@linkplain #installStaged installed} restored ones.
     */
    static boolean isFounding(Path root) {
        Path staging = root.resolve("node", "restore");
        return Files.exists(candidateFile(root))
                && (Files.exists(charterFile(root))
                        || (Files.exists(staging) && Files.notExists(staging.resolve("shards"))));
    }

    static Path progressFile(Path root) {
        return root.resolve("node").resolve("progress");
    }

    Path root() {
        return root;
    }

    Path node() {
        return root.resolve("node");
    }

    /** Returns where the founder of a cluster restores backups before it uses them. */
    Path staging() {
        return node().resolve("restore");
    }

    /** Makes the shards in {@link #staging} those of this node, which has none. */
    void installStaged() throws IOException {
        Files.deleteIfExists(root.resolve("shards"));
        DurableFiles.move(staging().resolve("shards"), root.resolve("shards"));
        DurableFiles.makePrivate(root.resolve("shards"));
    }

    ShardDirectory shard(ShardId shard) {
        return new ShardDirectory(root.resolve("shards", Integer.toString(shard.index())), shard);
    }

    /**
     * Saves the id of a node that is not a member yet. Deletes any replicas and charter left by an
     * unfinished attempt to create a cluster.
     */
    void becomeCandidate(String id) throws IOException {
        for (String name : DurableFiles.list(root.resolve("shards"))) {
            if (Character.isDigit(name.charAt(0))) {
                DurableFiles.deleteTree(root.resolve("shards", name));
            }
        }
        Files.deleteIfExists(charterFile(root));
        DurableFiles.write(candidateFile(root), new Encoder().putString(id).toBytes());
    }

    /**
     * Deletes the id saved by {@link #becomeCandidate}. Must be called before the new member votes,
     * so that it can never again present itself as an empty node under that id.
     */
    void endCandidacy() throws IOException {
        if (Files.deleteIfExists(candidateFile(root))) {
            DurableFiles.sync(node());
        }
    }

    void save(Charter charter) throws IOException {
        DurableFiles.write(charterFile(root), charter.encode());
    }

    /**
     * Returns the stored charter if it belongs to the member's cluster, otherwise null. After a
     * recovery, the file may still hold the lost cluster's charter.
     */
    @Nullable Charter charter(Identity member) throws IOException {
        Charter charter = Charter.decodeOptional(DurableFiles.read(charterFile(root)));
        return charter != null && charter.placement().cluster().equals(member.cluster())
                ? charter
                : null;
    }

    /** Makes this the directory of a member. */
    void becomeMember(Identity identity, Placement placement) throws IOException {
        save(placement);
        DurableFiles.write(node().resolve("identity"), identity.encode());
    }

    void save(Placement placement) throws IOException {
        byte[] bytes = placement.encode();
        if (placement.allowsNewTables() || placement.format() >= Encoder.TABLES_FORMAT) {
            bytes = ByteBuffer.allocate(1 + bytes.length).put(GUARD_VERSION).put(bytes).array();
        }
        DurableFiles.write(placementFile(), bytes);
    }

    /** Returns the newest placement that the node has seen. */
    Placement placement() throws IOException {
        byte[] bytes = DurableFiles.read(placementFile());
        if (bytes == null) {
            throw new IOException(placementFile() + " is missing");
        }
        return Placement.decode(
                bytes[0] == GUARD_VERSION ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static Path candidateFile(Path root) {
        return root.resolve("node").resolve("candidate");
    }

    private static Path charterFile(Path root) {
        return root.resolve("node").resolve("charter");
    }

    private Path placementFile() {
        return node().resolve("placement");
    }
}
