package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.Directories;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.rdb.RdbServer;
import dev.logkv.server.resp.CommandException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Keeps the files in Redis's directory truthful while LogKV serves in its place. Each is either a
 * snapshot of the store, or a <em>placeholder</em> that Redis refuses to load. Redis's own files
 * are renamed. The {@link Receipt} marks the files that LogKV has written. Thread-safe.
 */
final class RedisSnapshots implements SnapshotFile {

    private static final String STOCK_SAVE_POINTS = "3600 1 300 100 60 10000";

    private final RedisSettings redis;

    /** False if the store is elsewhere, so that other servers may share Redis's directory. */
    private final boolean ownsDirectory;

    private final Path receipt;
    private final Set<String> warnings = new HashSet<>();

    /** The store's sequence number before this run's last save, or -1. */
    private long savedSequence = -1;

    /** Whether the start has succeeded. Until then, the user may still need Redis's own files. */
    private volatile boolean hasTakenOver;

    private volatile boolean isOverdue;
    private volatile boolean isStopping;

    RedisSnapshots(RedisSettings redis, FirstStart start) {
        this.redis = redis;
        receipt = start.receipt();
        ownsDirectory = start.store().equals(redis.defaultStore());
    }

    /** Returns the save points, as {@code CONFIG SET} takes them. */
    String savePoints() {
        return redis.value("save", usesDirectory() ? STOCK_SAVE_POINTS : "");
    }

    Path file() {
        return RedisFiles.snapshotPath(redis);
    }

    /**
     * Replaces the append-only file that the last stop has left with a placeholder. Call this
     * before the store is written.
     */
    synchronized void withdrawLog() throws IOException {
        Receipt known = Receipt.read(receipt);
        for (Path file : RedisFiles.appendOnly(redis)) {
            if (known.isOwn(file)) {
                place(file);
            }
        }
    }

    /**
     * Replaces Redis's own files with placeholders, once a standalone server has started. A failure
     * is logged, because the store is usable anyway.
     */
    void retire() {
        hasTakenOver = true;
        var _ = tryRetire();
    }

    private boolean tryRetire() {
        try {
            retireOrFail();
            return true;
        } catch (IOException e) {
            ServerLog.warn(
                    "cannot rename the outdated files of Redis in %s, so delete them: %s"
                            .formatted(redis.directory(), reason(e)));
            return false;
        }
    }

    /** Replaces every file with a placeholder, for a node, which writes no snapshot. */
    synchronized void retireAll() {
        if (Files.notExists(receipt)) {
            return; // no standalone server has used this directory
        }
        retire();
        try {
            withdrawLog();
            if (Files.exists(file())) {
                withdrawSnapshot();
            }
        } catch (IOException e) {
            ServerLog.warn(
                    "cannot replace the outdated %s, so delete it: %s"
                            .formatted(file(), reason(e)));
        }
    }

    @Override
    public boolean isOverdue() {
        return isOverdue;
    }

    @Override
    public synchronized void accept(LogKV store) {
        try {
            save(store, () -> isStopping);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public synchronized void saveAtPoint(LogKV store) {
        if (!hasTakenOver) {
            throw new CommandException("ERR the server is still starting");
        }
        boolean hasFailed = true;
        try {
            accept(store);
            hasFailed = false;
        } finally {
            if (hasFailed && !isStopping) {
                giveUp();
            }
        }
    }

    /**
     * Also leaves the snapshot as the append-only file, if Redis would load that. A kill or a
     * failure during the save leaves placeholders.
     */
    @Override
    public void saveAtStop(LogKV store, boolean isOrdered) {
        isStopping = true;
        synchronized (this) {
            try {
                if (hasTakenOver && isOrdered) {
                    retireOrFail();
                }
                // Files that cannot be renamed, such as read-only ones, fail no ordinary stop.
                if (hasTakenOver && tryRetire()) {
                    saveLast(store);
                }
            } catch (IOException e) {
                throw failure(e);
            }
        }
    }

    /**
     * Abandons any save once the server is closed, and waits until it no longer reads the store.
     * Warns if the stop has not saved, and has left a file that may lack writes.
     */
    void finish(LogKV store) {
        isStopping = true;
        synchronized (this) {
            hasTakenOver = false;
            if (savedSequence != sequenceOf(store)
                    && file().toFile().isFile()
                    && file().toFile().length() != RedisFiles.PLACEHOLDER.length()) {
                ServerLog.warn(
                        "%s has only the data of the last save. Before you move back to Redis, run SHUTDOWN SAVE"
                                .formatted(file()));
            }
        }
    }

    private synchronized void retireOrFail() throws IOException {
        Files.deleteIfExists(unfinishedFile());
        List<Path> log = RedisFiles.appendOnly(redis);
        Path manifest = RedisFiles.manifest(redis);
        if (!areOwn(log) && Files.notExists(manifest)) {
            setAside(log.getFirst());
            place(log.getFirst());
        } else if (!areOwn(log) || (log.isEmpty() && redis.isAppendOnly() && usesDirectory())) {
            // Without an append-only file, such a Redis would start empty.
            if (!log.isEmpty()) {
                setAside(manifest.resolveSibling(""));
            }
            Files.createDirectories(manifest.resolveSibling(""));
            place(manifest.resolveSibling("placeholder.aof"));
            Files.writeString(manifest, "file placeholder.aof seq 1 type b\n");
        }
        if (!areOwn(RedisFiles.snapshot(redis))) {
            setAside(file());
            place(file());
        }
        isOverdue = Files.exists(file()) && RedisFiles.isPlaceholder(file());
    }

    private void saveLast(LogKV store) throws IOException {
        if (savedSequence != sequenceOf(store)
                || Files.notExists(file())
                || RedisFiles.isPlaceholder(file())) {
            withdrawSnapshot();
            ServerLog.info("the store is complete; writing " + file() + " for Redis");
            save(store, () -> false);
        }
        List<Path> log = RedisFiles.appendOnly(redis);
        if (redis.isAppendOnly() && !log.isEmpty()) {
            try {
                Files.copy(file(), unfinishedFile(), StandardCopyOption.COPY_ATTRIBUTES);
                install(log.getFirst());
            } finally {
                Files.deleteIfExists(unfinishedFile());
            }
        }
    }

    /** Withdraws the file after a failed save, because Redis would have had a newer one. */
    private void giveUp() {
        try {
            retireOrFail();
            withdrawSnapshot();
        } catch (IOException e) {
            ServerLog.warn("%s is outdated, so delete it: %s".formatted(file(), reason(e)));
        }
    }

    /** Puts a placeholder in the place of LogKV's snapshot, which is kept until the next save. */
    private void withdrawSnapshot() throws IOException {
        if (Files.exists(file()) && !RedisFiles.isPlaceholder(file())) {
            // A full disk must fail before the name is vacant, or Redis would start empty.
            Path next = preparePlaceholder(file());
            EngineTools.move(file(), outdatedFile());
            EngineTools.move(next, file());
            Directories.sync(file().toAbsolutePath().resolveSibling(""));
        }
        place(file());
        isOverdue = true;
    }

    private boolean usesDirectory() {
        return ownsDirectory || Files.exists(file());
    }

    private Path outdatedFile() {
        return Path.of(file() + ".outdated");
    }

    /** Replaces the snapshot file atomically with one of the store. */
    private void save(LogKV store, BooleanSupplier isCancelled) throws IOException {
        long sequence = sequenceOf(store);
        retireOrFail();
        RdbServer server = Receipt.read(receipt).server();
        try {
            SnapshotWriter.write(store, server, unfinishedFile(), isCancelled).stream()
                    .filter(warnings::add)
                    .forEach(warning -> ServerLog.warn(file() + ": " + warning));
            install(file());
            Files.deleteIfExists(outdatedFile());
        } finally {
            Files.deleteIfExists(unfinishedFile());
        }
        savedSequence = sequence;
        isOverdue = false;
        ServerLog.info("saved " + file());
    }

    /**
     * Gives the unfinished file its name. The receipt first lists it beside the present files, so
     * that a kill leaves either as LogKV's own.
     */
    private void install(Path name) throws IOException {
        try (FileChannel channel = FileChannel.open(unfinishedFile(), StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Receipt old = Receipt.read(receipt);
        var identities = new ArrayList<>(List.of(RedisFiles.identity(unfinishedFile(), name)));
        for (Path file : RedisFiles.all(redis)) {
            if (old.isOwn(file)) {
                identities.add(RedisFiles.identity(file, file));
            }
        }
        old.withOwn(identities).write(receipt);
        EngineTools.move(unfinishedFile(), name);
        Directories.sync(name.toAbsolutePath().resolveSibling(""));
    }

    private Path unfinishedFile() {
        return Path.of(file() + ".saving");
    }

    private boolean areOwn(List<Path> files) throws IOException {
        Receipt known = Receipt.read(receipt);
        for (Path file : files) {
            if (!known.isOwn(file)) {
                return false;
            }
        }
        return true;
    }

    private static long sequenceOf(LogKV store) {
        try (Snapshot snapshot = store.snapshot()) {
            return snapshot.sequence();
        }
    }

    private static void setAside(Path path) throws IOException {
        Path aside = Path.of(path + RedisFiles.OLD_SUFFIX);
        for (int number = 2; Files.exists(aside); number++) {
            aside = Path.of(path + RedisFiles.OLD_SUFFIX + "-" + number);
        }
        EngineTools.move(path, aside);
        ServerLog.info(
                "renamed the outdated %s of Redis to %s, which you can delete"
                        .formatted(path, aside.getFileName()));
    }

    /** Replaces a file atomically with a placeholder, or creates that. */
    private static void place(Path file) throws IOException {
        if (Files.notExists(file) || !RedisFiles.isPlaceholder(file)) {
            EngineTools.move(preparePlaceholder(file), file);
            Directories.sync(file.toAbsolutePath().resolveSibling(""));
        }
    }

    private static Path preparePlaceholder(Path file) throws IOException {
        return Files.writeString(
                Path.of(file + ".new"),
                RedisFiles.PLACEHOLDER,
                StandardOpenOption.CREATE,
                StandardOpenOption.SYNC);
    }

    private LogKVException failure(IOException cause) {
        return new LogKVException.Io("cannot write " + file() + ": " + reason(cause), cause);
    }

    private static String reason(IOException failure) {
        return failure instanceof FileSystemException refusal
                ? EngineTools.explain(refusal)
                : String.valueOf(failure.getMessage());
    }
}
