package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.Directories;
import dev.logkv.cli.command.PrivateFiles;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.server.load.KeySaver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps the files in Redis's directory truthful while LogKV serves in its place. It writes the
 * snapshot of {@code SAVE}. Redis's own files are renamed, and replaced by <em>placeholders</em>
 * that Redis refuses to load, so that it never serves the data from before LogKV. The receipt of
 * {@link RedisImport} marks the files that LogKV has written. Thread-safe.
 */
final class RedisSnapshots {

    static final String OLD_SUFFIX = ".before-logkv";

    /** Precedes the identities of LogKV's own files in the receipt. */
    static final String OWN = "logkv ";

    private static final String PLACEHOLDER =
            "LogKV has taken over from Redis, and has the newer data. Redis's files now end with "
                    + OLD_SUFFIX
                    + ". To move back, run SAVE in LogKV, and start Redis with 'appendonly no'.\n";

    private final RedisSettings redis;
    private final Path receipt;

    /** The store's sequence number before this run's last save, or -1. */
    private long savedSequence = -1;

    RedisSnapshots(RedisSettings redis, Path receipt) {
        this.redis = redis;
        this.receipt = receipt;
    }

    Path file() {
        return RedisFiles.snapshotPath(redis);
    }

    /** Warns if a Redis could load a snapshot that may lack the store's latest writes. */
    synchronized void warnIfOutdated(LogKV store) {
        if (savedSequence != sequenceOf(store)
                && file().toFile().isFile()
                && file().toFile().length() != PLACEHOLDER.length()) {
            ServerLog.warn(
                    "%s has only the data of the last save. Before you move back to Redis, run SHUTDOWN SAVE"
                            .formatted(file()));
        }
    }

    private static long sequenceOf(LogKV store) {
        try (Snapshot snapshot = store.snapshot()) {
            return snapshot.sequence();
        }
    }

    static boolean isPlaceholder(Path file) throws IOException {
        return Files.size(file) == PLACEHOLDER.length()
                && Files.readString(file, StandardCharsets.ISO_8859_1).equals(PLACEHOLDER);
    }

    /**
     * Replaces Redis's own files with placeholders. A failure is logged, because the store is
     * usable anyway.
     */
    void retire() {
        try {
            retireOrFail();
        } catch (IOException e) {
            ServerLog.warn(
                    "cannot rename the outdated files of Redis in %s, so delete them: %s"
                            .formatted(redis.directory(), reason(e)));
        }
    }

    private synchronized void retireOrFail() throws IOException {
        Files.deleteIfExists(unfinishedFile());
        List<Path> log = RedisFiles.appendOnly(redis);
        if (!areOwn(log)) {
            Path manifest = RedisFiles.manifest(redis);
            if (Files.exists(manifest)) {
                Path directory = manifest.resolveSibling("");
                setAside(directory);
                Files.createDirectory(directory);
                place(directory.resolve("placeholder.aof"));
                Files.writeString(manifest, "file placeholder.aof seq 1 type b\n");
            } else {
                setAside(log.getFirst());
                place(log.getFirst());
            }
        }
        Path snapshot = file();
        if (!areOwn(RedisFiles.snapshot(redis))) {
            setAside(snapshot);
            place(snapshot);
        }
    }

    private Path unfinishedFile() {
        return Path.of(file() + ".saving");
    }

    private boolean areOwn(List<Path> files) throws IOException {
        List<String> known = Files.exists(receipt) ? Files.readAllLines(receipt) : List.of();
        for (Path file : files) {
            if (!isPlaceholder(file) && !known.contains(OWN + RedisFiles.identity(file, file))) {
                return false;
            }
        }
        return true;
    }

    private static void setAside(Path path) throws IOException {
        Path aside = Path.of(path + OLD_SUFFIX);
        for (int number = 2; Files.exists(aside); number++) {
            aside = Path.of(path + OLD_SUFFIX + "-" + number);
        }
        EngineTools.move(path, aside);
        ServerLog.info(
                "renamed the outdated %s of Redis to %s, which you can delete"
                        .formatted(path, aside.getFileName()));
    }

    private static void place(Path file) throws IOException {
        Files.writeString(
                file, PLACEHOLDER, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Directories.sync(file.toAbsolutePath().resolveSibling(""));
    }

    /** Replaces the snapshot file atomically with one of the store. */
    synchronized void save(LogKV store) {
        Path snapshot = file();
        Path unfinished = unfinishedFile();
        long sequence = sequenceOf(store);
        try {
            retireOrFail();
            try {
                write(store, unfinished);
                record(unfinished, snapshot);
                EngineTools.move(unfinished, snapshot);
                Directories.sync(snapshot.toAbsolutePath().resolveSibling(""));
                savedSequence = sequence;
                ServerLog.info("saved " + snapshot);
            } finally {
                Files.deleteIfExists(unfinished);
            }
        } catch (IOException e) {
            throw failure(snapshot, e);
        } catch (UncheckedIOException e) {
            throw failure(snapshot, Objects.requireNonNull(e.getCause()));
        }
    }

    private static LogKVException failure(Path snapshot, IOException cause) {
        return new LogKVException.Io("cannot write " + snapshot + ": " + reason(cause), cause);
    }

    private static String reason(IOException failure) {
        return failure instanceof FileSystemException refusal
                ? EngineTools.explain(refusal)
                : String.valueOf(failure.getMessage());
    }

    private static void write(LogKV store, Path file) throws IOException {
        PrivateFiles.create(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            var out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
            KeySaver.save(
                    store,
                    bytes -> {
                        try {
                            out.write(bytes);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            out.flush();
            channel.force(true);
        }
    }

    /**
     * Lists the next snapshot in the receipt, beside the present one, so that a kill leaves either
     * as LogKV's own.
     */
    private void record(Path unfinished, Path snapshot) throws IOException {
        var lines = new ArrayList<>(List.of(OWN + RedisFiles.identity(unfinished, snapshot)));
        if (Files.exists(snapshot)) {
            lines.add(OWN + RedisFiles.identity(snapshot, snapshot));
        }
        Path next = Path.of(receipt + ".new");
        Files.write(
                next,
                lines,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        EngineTools.move(next, receipt);
        Directories.sync(receipt.resolveSibling(""));
    }
}
