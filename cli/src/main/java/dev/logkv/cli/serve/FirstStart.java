package dev.logkv.cli.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.Directories;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.engine.tool.EngineTools;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages the files that a server creates when it first starts in a Redis data directory: the
 * store, a scratch directory into which Redis's data is loaded, and the <em>receipt</em>, a file
 * that identifies Redis's files at that time.
 *
 * <p>Closing removes these files unless the start has succeeded, so that the user can go back to
 * Redis: the Redis 8 container image fixes the permissions of its data directory only if the
 * directory has no unknown files. Nothing is removed unless {@link #begin} was called. A file lock
 * on the receipt excludes concurrent first starts.
 */
final class FirstStart implements Closeable {
    private final Path store;

    /** The locked receipt; null before {@link #begin}. */
    private @Nullable FileChannel lock;

    /**
     * The receipt's content before this start, or null if there was no receipt. It is restored
     * after a failure, because it belongs to a store that the user has moved away and may move
     * back.
     */
    private byte @Nullable [] oldReceipt;

    private boolean createsDirectory;

    private boolean hasLoaded;
    private boolean hasSucceeded;
    private boolean discardsStore;

    FirstStart(Path store) {
        this.store = store.toAbsolutePath().normalize();
    }

    Path store() {
        return store;
    }

    /** Returns the file that identifies Redis's files as they were when the store was created. */
    Path receipt() {
        return Path.of(store + ".from-redis");
    }

    Path scratch() {
        return Path.of(store + ".loading");
    }

    /** Locks the receipt, and deletes the scratch directory of a server that was killed. */
    void begin() throws IOException {
        Files.createDirectories(store.resolveSibling(""));
        oldReceipt = Files.exists(receipt()) ? Files.readAllBytes(receipt()) : null;
        FileChannel channel = FileChannel.open(receipt(), CREATE, WRITE);
        // Check again with the lock held: another server may just have deleted the receipt, or
        // created the store.
        if (channel.tryLock() == null || !Files.exists(receipt()) || DiskStores.holdsStore(store)) {
            channel.close();
            throw CommandFailure.unusable("another server is creating the store " + store);
        }
        lock = channel;
        createsDirectory = Files.notExists(store, LinkOption.NOFOLLOW_LINKS);
        Directories.deleteTree(scratch());
    }

    void writeReceipt(List<String> identities) throws IOException {
        FileChannel channel = requireNonNull(lock).truncate(0);

        for (String identity : identities) {
            channel.write(UTF_8.encode(identity + "\n"));
        }
        channel.force(true);
    }

    /** Renames the scratch directory to the store's path, once all of Redis's data is loaded. */
    void installScratch() throws IOException {
        EngineTools.move(scratch(), store);
        Directories.sync(store.resolveSibling(""));
        hasLoaded = true;
        discardsStore = createsDirectory; // remove the store again if it fails to open
    }

    /**
     * Watches the open store for writes, so that a failed start removes the store only if no client
     * has written to it. Close the result after the server, and before the store.
     */
    Closeable watch(LogKV db) {
        discardsStore = false;
        long initial = hasLoaded ? sequence(db) : 0;
        return () -> discardsStore = createsDirectory && !hasSucceeded && sequence(db) == initial;
    }

    private static long sequence(LogKV db) {
        try (Snapshot snapshot = db.snapshot()) {
            return snapshot.sequence();
        }
    }

    /** Marks the start as successful, so that {@link #close} keeps the store. */
    void succeed() {
        hasSucceeded = true;
    }

    @Override
    public void close() throws IOException {
        if (lock == null) {
            return;
        }
        try (FileChannel channel = lock) {
            if (discardsStore && EngineTools.writerOf(store) == null) {
                // Rename before deleting, so that a kill cannot leave a partly deleted store.
                EngineTools.move(store, scratch());
                Directories.sync(store.resolveSibling(""));
            }
            Directories.deleteTree(scratch());
            if (DiskStores.holdsStore(store)) {
                return;
            }
            if (oldReceipt == null) {
                Files.deleteIfExists(receipt());
            } else {
                channel.truncate(0).write(ByteBuffer.wrap(oldReceipt));
            }
        }
    }
}
