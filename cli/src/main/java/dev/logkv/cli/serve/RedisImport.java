package dev.logkv.cli.serve;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.saved.SavedData;
import dev.logkv.server.ServerOptions;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Creates a server's store from the files of the Redis that it replaces. The store is built under
 * another name, so it is either complete or absent. A <em>receipt</em> file beside the store
 * identifies Redis's files as they were when the store was created, so that later writes by Redis
 * are detected.
 */
final class RedisImport {
    private final FirstStart start;
    private final Path store;
    private final Path receipt;
    private final RedisSettings redis;

    RedisImport(FirstStart start, RedisSettings redis) {
        this.start = start;
        this.store = start.store();
        this.receipt = start.receipt();
        this.redis = redis;
    }

    /**
     * Returns the Redis files to load. If the store already exists, checks that Redis has not
     * changed its files since, and returns an empty list.
     */
    List<Path> filesToLoad() throws IOException {
        if (DiskStores.holdsStore(store)) {
            checkUnchanged(RedisFiles.all(redis));
            if (Files.exists(receipt) && Receipt.read(receipt).beganEmpty()) {
                RedisFiles.warnOfOtherVolumes();
            }
            return List.of();
        }
        List<Path> files = RedisFiles.toLoad(redis);
        for (Path file : files) {
            if (RedisFiles.isPlaceholder(file)) {
                throw CommandFailure.unusable(
                        "LogKV has served this directory, but its store %s is missing. Restore it. Otherwise delete the placeholder %s, to start empty or from a snapshot; Redis's old files end with %s"
                                .formatted(
                                        store,
                                        file.getFileName().toString().equals("placeholder.aof")
                                                ? file.getParent()
                                                : file,
                                        RedisFiles.OLD_SUFFIX));
            }
        }
        if (!files.isEmpty()) {
            return files;
        }
        List<Path> others = RedisFiles.filesIn(redis.directory());
        if (!others.isEmpty()) {
            throw CommandFailure.unusable(
                    "found %s, but Redis would load none with these settings; give --dbfilename, --appendfilename or --appendonly, or move these files away to start empty"
                            .formatted(others));
        }
        if (Files.isWritable(store.resolveSibling(""))) {
            start.begin();
            // Write an empty receipt, so that Redis files that appear later are detected.
            start.writeReceipt(List.of());
        }
        RedisFiles.warnOfOtherVolumes();
        RedisFiles.checkNone(store);
        return List.of();
    }

    /**
     * Creates the store from the {@link #filesToLoad}.
     *
     * @param options the options of the temporary server that loads the data, and of its store
     * @param hasJson whether JSON documents may be loaded
     * @throws Interruption if the streams are interrupted; no store is created then
     */
    void load(List<Path> files, ServerOptions.Builder options, boolean hasJson, Streams streams)
            throws IOException {
        ServerLog.info("loading the data of Redis from " + files);
        try {
            createStore(files, options, hasJson, streams);
        } catch (AccessDeniedException | FileNotFoundException e) {
            streams.say(
                    "the user %s must be able to read Redis's files, and to write to their directory"
                            .formatted(System.getProperty("user.name")));
            throw e;
        }
    }

    /** Throws if a file is neither as it was loaded, nor from LogKV. */
    private void checkUnchanged(List<Path> files) throws IOException {
        boolean hasReceipt = Files.exists(receipt);
        Receipt known = Receipt.read(receipt);
        for (Path file : files) {
            if (!known.wasLoaded(file) && !known.isOwn(file)) {
                throw CommandFailure.unusable(
                        String.format(
                                Locale.ROOT,
                                (hasReceipt
                                                ? "Redis has written %s since the store %s was created"
                                                : "Redis has written %s, which the store %s was not loaded from")
                                        + ". To keep LogKV's data, move Redis's files away. To load them instead, and lose all writes to LogKV, move the store away",
                                List.of(file),
                                store));
            }
        }
    }

    private void createStore(
            List<Path> files, ServerOptions.Builder options, boolean hasJson, Streams streams)
            throws IOException {
        List<String> identities = identities(RedisFiles.all(redis));
        start.begin();
        try {
            SavedData.Loaded loaded =
                    SavedData.load(files, start.scratch(), options, hasJson, streams);
            if (!identities.equals(identities(RedisFiles.all(redis)))) {
                throw CommandFailure.unusable(
                        "Redis's files changed while they were loaded; stop Redis first");
            }
            start.writeReceipt(Receipt.of(loaded.server(), identities).lines());
            start.installScratch();
            ServerLog.info("loaded " + loaded.summary());
        } catch (CommandFailure | LogKVException | IOException | UncheckedIOException e) {
            streams.say(
                    "cannot load the data of Redis, whose files are unchanged. Remove the cause that follows, or move all of them away to start empty");
            throw e;
        }
    }

    /**
     * Returns a line for each file with its name, length and last 16 bytes. That detects changes,
     * because a snapshot ends with its checksum and an append-only file grows. Modification times
     * are not used, because copying a file may change them.
     */
    private static List<String> identities(List<Path> files) throws IOException {
        var lines = new ArrayList<String>();
        for (Path file : files) {
            lines.add(RedisFiles.identity(file, file));
        }
        return lines;
    }
}
