package dev.logkv.cluster.node;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Problems;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Converts a directory to the layout of a cluster node, before the node founds or joins a cluster.
 * Layout: docs/format/cluster.md.
 *
 * <p>A standalone store in the directory becomes shard 0. First a <i>marker</i> file is made
 * durable, which keeps the engine from opening the directory as a store. The store's files then
 * move to a temporary subdirectory, which gets its final name only when it is complete. So a
 * partial store can never be opened, and after a crash, repeating the call finishes the conversion.
 * The files are renamed, not copied, which keeps the store's id, backup holds and named feeds.
 */
final class DirectoryConversion {
    /**
     * The name of the marker file. The engine takes it for the newest manifest, finds its format
     * unsupported, and refuses to open the directory. On disk: never change.
     */
    static final String MARKER = "999999999999.manifest";

    /** A manifest header of format version 65535, which no release reads. On disk: never change. */
    private static final String MARKER_HEADER =
            "4c4f474b560d0a1a0400ffff2c000000" + "00".repeat(16) + "ff0fa5d4e800000045b99560";

    private static final String MARKER_TEXT =
            "\nThis directory belongs to a LogKV cluster node. Do not delete this file.\n";

    private static final String SHARDS = "shards";
    private static final String STORE = "store";
    private static final String LOCK = "LOCK";
    private static final String UNFINISHED = ".tmp";
    private static final String UNFINISHED_MARKER = "marker" + UNFINISHED;
    static final String UNFINISHED_RESTORE = "shards.tmp-restore";

    /**
     * Matches a store's files: numbered segments, tables, manifests and bulk load files, and the
     * {@code .hold} files that pin log segments.
     */
    private static final Pattern STORE_FILE =
            Pattern.compile(
                    "(\\p{Nd}{12}\\.(log|values|table|manifest|load|unload|loaded)|.+\\.hold)(\\..+)?");

    /** Matches the file names that a directory may contain and still count as unused. */
    private static final Pattern NEUTRAL =
            Pattern.compile("node|shards(\\.tmp.*)?|marker\\.tmp|LOCK(\\.new)?|READERS|\\..*");

    private final Path directory;
    private final Runnable crashPoint;

    /**
     * Creates a conversion of a directory, which need not exist.
     *
     * @param crashPoint runs after each change to the file system; tests throw from it
     */
    DirectoryConversion(Path directory, Runnable crashPoint) {
        this.directory = directory;
        this.crashPoint = crashPoint;
    }

    /**
     * Prepares a directory for founding a cluster. Afterwards every shard has a store, which is
     * empty in a new cluster.
     *
     * @param shards the number of shards, or 0 to use the directory's existing shards, or one shard
     *     if it has none
     * @param preparer runs on the directory's standalone store, if any, before it becomes shard 0
     * @return the number of shards
     * @throws IllegalStateException if the directory cannot found such a cluster
     */
    static int forFounding(Path directory, int shards, Consumer<LogKV> preparer) {
        return new DirectoryConversion(directory, () -> {}).found(shards, preparer);
    }

    /**
     * Prepares a directory for joining a cluster.
     *
     * @throws IllegalStateException if it contains data or unknown files
     */
    static void forJoining(Path directory) {
        new DirectoryConversion(directory, () -> {}).join();
    }

    int found(int shards, Consumer<LogKV> preparer) {
        try {
            checkNotNested();
            if (!storeFiles(directory).isEmpty()) {
                convertStore(shards, preparer);
            }
            if (Files.isDirectory(unfinishedStore())) {
                rename(unfinishedStore(), store(0));
            }
            checkNotForeign();
            int present = checkShards(shards);
            mark();
            return present > 0 ? present : createShards(Math.max(1, shards));
        } catch (IOException e) {
            throw failure(e);
        } catch (LogKVException e) {
            throw new IllegalStateException(
                    "cannot create a cluster in " + directory + ": " + e.getMessage(), e);
        }
    }

    void join() {
        try {
            if (!storeFiles(directory).isEmpty() || !shardNames().isEmpty()) {
                throw new IllegalStateException(
                        directory
                                + " contains data, but a joining node gets all its data from the cluster."
                                + " Use an empty directory, or create a cluster from this directory with --cluster-init");
            }
            checkNotNested();
            checkNotForeign();
            mark();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /**
     * Checks that the directory has no store or shards, and is not a node directory or inside one.
     */
    void checkRestorable() throws IOException {
        if (Files.exists(directory.resolve(SHARDS))
                || isMarked()
                || (Files.isDirectory(directory) && !storeFiles(directory).isEmpty())) {
            throw new IllegalArgumentException(
                    directory + " is not empty; restore into a new or empty directory");
        }
        checkNotNested();
    }

    /** Returns whether the directory has a restore that was interrupted, and can resume. */
    boolean isRestoring() throws IOException {
        return Files.exists(directory.resolve(ClusterRestore.RESTORING))
                || (Files.exists(directory.resolve(UNFINISHED_RESTORE)) && shardNames().isEmpty());
    }

    /**
     * Moves the files of the directory's standalone store to the temporary directory of shard 0.
     */
    private void convertStore(int shards, Consumer<LogKV> preparer) throws IOException {
        if (shards > 1) {
            throw new IllegalStateException(
                    "a cluster created from the store in %s has one shard, not %s. Omit --shards, or use an empty directory"
                            .formatted(directory, shards));
        }
        List<String> present = shardNames();
        if (isMarked() ? Files.exists(store(0)) || present.size() > 1 : !present.isEmpty()) {
            throw new IllegalStateException(
                    "%s contains both a store and the directory '%s'. Move one of them away"
                            .formatted(directory, SHARDS));
        }
        if (!isMarked()) {
            try (LogKV store = LogKV.open(directory)) {
                FoundingStores.checkPosition(store, directory, 0, 1);
                preparer.accept(store);
            }
        }
        try (FileChannel lock = open(directory.resolve(LOCK))) {
            if (lock.tryLock() == null) {
                throw new IllegalStateException(directory + " is in use by another process");
            }
            mark();
            moveStoreFiles();
        }
    }

    private void moveStoreFiles() throws IOException {
        Path target = unfinishedStore();
        DurableFiles.createDirectories(target);
        crashPoint.run();
        for (String name : storeFiles(directory)) {
            Files.move(
                    directory.resolve(name), target.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            crashPoint.run();
        }
    }

    /** Returns the number of shards that have a store, after checking that none is missing. */
    private int checkShards(int shards) throws IOException {
        List<String> names = shardNames();
        var origins = new ArrayList<String>();
        for (int shard = 0; shard < names.size(); shard++) {
            if (storeFiles(store(shard)).isEmpty()) {
                throw new IllegalStateException(
                        "there is no store in %s, although %s contains %s. Restore every shard, numbered from 0"
                                .formatted(store(shard), directory.resolve(SHARDS), names));
            }
            FoundingStores.checkHasNoLog(store(shard).resolveSibling("raft"));
        }
        boolean isEven = FoundingStores.settingsOf(directory, names.size()).isEmpty();
        for (int shard = 0; shard < names.size(); shard++) {
            try (LogKV store = LogKV.openReadOnly(store(shard))) {
                if (isEven) {
                    FoundingStores.checkPosition(store, store(shard), shard, names.size());
                }
                origins.add(
                        "shard "
                                + shard
                                + " starts from "
                                + FoundingStores.origin(store, store(shard)));
            }
        }
        if (shards != 0 && !names.isEmpty() && shards != names.size()) {
            throw new IllegalStateException(
                    "%s has the stores of %s shards, not %s. Omit --shards, and use 'logkv cluster split' later"
                            .formatted(directory, names.size(), shards));
        }
        origins.forEach(Problems::info);
        return names.size();
    }

    /**
     * Creates an empty store for each shard, and returns the number of shards. One rename makes all
     * stores appear together, so a missing shard always means lost data, never an interrupted
     * creation.
     */
    private int createShards(int shards) throws IOException {
        Path unfinished = directory.resolve(SHARDS + UNFINISHED);
        DurableFiles.deleteTree(unfinished);
        for (int shard = 0; shard < shards; shard++) {
            Path store = unfinished.resolve(Integer.toString(shard), STORE);
            DurableFiles.createDirectories(store);
            LogKV.open(store).close();
            crashPoint.run();
        }
        rename(unfinished, directory.resolve(SHARDS));
        return shards;
    }

    private void checkNotNested() throws IOException {
        Path path = Files.exists(directory) ? directory.toRealPath() : directory.toAbsolutePath();
        for (; path.getParent() != null; path = path.getParent()) {
            if (path.endsWith(SHARDS) && Files.exists(path.resolveSibling(MARKER))) {
                throw new IllegalStateException(
                        "%s is inside the directory of the cluster node %s"
                                .formatted(directory, path.getParent()));
            }
        }
    }

    private void checkNotForeign() throws IOException {
        if (Files.exists(directory.resolve(UNFINISHED_RESTORE)) && shardNames().isEmpty()) {
            throw new IllegalStateException(
                    "the restore into " + directory + " was interrupted; run it again");
        }
        if (isMarked()) {
            return;
        }
        for (String name : DurableFiles.list(directory)) {
            if (!NEUTRAL.matcher(name).matches()) {
                throw new IllegalStateException(
                        "%s contains '%s', and is neither a store nor a node's directory. Use an empty directory"
                                .formatted(directory, name));
            }
        }
    }

    private boolean isMarked() {
        return Files.exists(directory.resolve(MARKER));
    }

    private void mark() throws IOException {
        DurableFiles.createDirectories(directory);
        if (isMarked()) {
            // A process may have crashed between renaming the marker and syncing the directory.
            DurableFiles.sync(directory);
            return;
        }
        Path unfinished = directory.resolve(UNFINISHED_MARKER);
        Files.write(unfinished, HexFormat.of().parseHex(MARKER_HEADER));
        Files.writeString(
                unfinished, MARKER_TEXT, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        crashPoint.run();
        rename(unfinished, directory.resolve(MARKER));
    }

    private Path store(int shard) {
        return directory.resolve(SHARDS, Integer.toString(shard), STORE);
    }

    private Path unfinishedStore() {
        return store(0).resolveSibling(STORE + ".adopting");
    }

    private List<String> shardNames() throws IOException {
        return DurableFiles.list(directory.resolve(SHARDS)).stream()
                .filter(name -> !name.startsWith("."))
                .toList();
    }

    private static List<String> storeFiles(Path store) throws IOException {
        return DurableFiles.list(store).stream()
                .filter(name -> STORE_FILE.matcher(name).matches() && !name.equals(MARKER))
                .toList();
    }

    /**
     * Renames a file or directory durably. A directory is fsynced first, so that the files moved
     * into it are durable before its new name is.
     */
    private void rename(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            DurableFiles.sync(from);
            DurableFiles.sync(directory);
        }
        DurableFiles.move(from, to);
        crashPoint.run();
    }

    private static FileChannel open(Path lock) throws IOException {
        return FileChannel.open(
                lock,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    private UncheckedIOException failure(IOException e) {
        return new UncheckedIOException(
                "cannot prepare the node's directory " + directory + ": " + e, e);
    }
}
