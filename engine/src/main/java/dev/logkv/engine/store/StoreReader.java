package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.tailing.LogFollower;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.admin.StoreAdmin;
import dev.logkv.engine.store.background.TableSet;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.SkipHints;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.version.FileNames;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.LogReach;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens and refreshes a read-only store, like a RocksDB secondary instance. Another process may be
 * writing to the directory; {@link #refresh} catches up with its manifest and log. The store has
 * the same components as a writable one, most of them idle.
 *
 * <p>Call it on engine threads only.
 */
final class StoreReader {

    private final StoreParts parts;
    private final Manifest manifest;
    private final MappedFiles files;

    /** The path as given by the caller; a symbolic link in it may be retargeted. */
    private final Path path;

    private Followed followed;

    /**
     * The key ranges that scans can skip for lack of live keys. They are discarded on a refresh
     * unless the new log is known to continue the log that was read before.
     */
    private SkipHints hints;

    /** Whether the log must be replayed again from its start. */
    private boolean mustReplay;

    private StoreReader(
            StoreParts parts, Manifest manifest, MappedFiles files, Path path, Followed followed) {
        this.files = files;
        this.path = path;
        this.parts = parts;
        this.manifest = manifest;
        this.followed = followed;
        this.hints = parts.state().view().hints();
    }

    /** The log being followed, and its memtables. */
    private record Followed(LogFollower log, RecoveredMemtables memtables) {

        static Followed open(
                Directory directory, Manifest manifest, Environment environment, Options options)
                throws IOException {
            RecoveredMemtables memtables =
                    new RecoveredMemtables(
                            environment.memory(),
                            manifest.hashSeed(),
                            ValueSettings.of(options).separatedFrom());
            try {
                return new Followed(
                        LogFollower.open(
                                directory,
                                manifest.storeId(),
                                manifest.version().log(),
                                environment.clock().millis(),
                                memtables),
                        memtables);
            } catch (Throwable failure) {
                memtables.close();
                throw failure;
            }
        }

        /**
         * Releases the segments before the given number, and their memtables.
         *
         * @param shown the current view, whose segments stay open
         */
        void forgetBefore(long number, View shown) throws IOException {
            while (!log.segments().isEmpty()
                    && log.segments().getFirst().header().number() < number) {
                Segment segment = log.forgetFirst();
                Memtable memtable = memtables.forgetFirst();
                if (!shown.holds(segment)) {
                    memtable.close();
                    segment.close();
                }
            }
        }

        void close() throws IOException {
            memtables.close();
            log.close();
        }
    }

    /**
     * Opens a store read-only.
     *
     * @throws IOException if there is no store, or it cannot be read
     * @throws LogKVException.Corruption if corruption would also prevent opening it for writing
     */
    static StoreReader open(Environment environment, Options options, Events events, Path path)
            throws IOException {
        StoreAdmin.checkNotInterrupted(environment.fileSystem(), path);
        Directory directory = environment.fileSystem().openDirectoryForReading(path);
        try {
            if (FileNames.areForeign(directory)) {
                throw new LogKVException.Io(
                        "the files in "
                                + path
                                + " have non-ASCII digits in their names, which release"
                                + " 0.1.0 wrote in some locales: open the store once"
                                + " for writing",
                        null);
            }
            LiveManifest.share(directory);
            LogReach reach = LogReach.of(directory);
            return LiveManifest.read(
                    directory,
                    stored -> open(environment, options, events, path, directory, stored, reach));
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private static StoreReader open(
            Environment environment,
            Options options,
            Events events,
            Path path,
            Directory directory,
            StoredManifest stored,
            LogReach reach)
            throws IOException {
        Manifest manifest = Manifest.forReading(directory, stored);
        MappedFiles files = new MappedFiles(directory);
        files.check(manifest.version());
        Residency residency =
                Residency.open(directory, environment.reads(), options.memoryBudget());
        TableSet tables = TableSet.open(directory, manifest, residency);
        try {
            Followed followed = Followed.open(directory, manifest, environment, options);
            try {
                reach.check(followed.log().lastNumber());
                StoreParts parts =
                        new StoreAssembly(
                                        environment,
                                        options,
                                        TreeShape.of(options.tableBytes()),
                                        events,
                                        new Health(events),
                                        directory,
                                        manifest,
                                        tables,
                                        true)
                                .assemble(followed.log().recovered(), followed.memtables());
                StoreReader reader = new StoreReader(parts, manifest, files, path, followed);
                reader.show(); // installs the guard against recycled segments
                return reader;
            } catch (Throwable failure) {
                Cleanup.after(failure, followed::close);
                throw failure;
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, tables::close);
            throw failure;
        }
    }

    StoreParts parts() {
        return parts;
    }

    /** Catches up with the writer and publishes a new view. */
    synchronized void refresh() throws IOException {
        if (isPathSwitched()) {
            throw new IOException(path + " now refers to another directory: open the store again");
        }
        LogReach reach = LogReach.of(parts.directory());
        LiveManifest.read(
                parts.directory(),
                stored -> {
                    parts.health().checkOpen();
                    manifest.follow(stored);
                    parts.directory().share();
                    files.check(stored.version());
                    parts.tables().openListed();
                    catchUp();
                    reach.check(followed.log().lastNumber());
                    if (followed.log().nextSequence() <= parts.state().visibleSequence()) {
                        // The log has shrunk, so an older copy has replaced the store.
                        throw StoredManifest.replaced(stored.name());
                    }
                    show();
                    files.forgetUnlisted();
                    return stored;
                });
    }

    /**
     * Returns whether the original path now resolves to another directory, through a symbolic link.
     */
    boolean isPathSwitched() throws IOException {
        FileSystem fileSystem = parts.environment().fileSystem();
        return !fileSystem.realPath(path).equals(fileSystem.realPath(parts.directory().path()));
    }

    private void catchUp() throws IOException {
        long first = manifest.version().log().number();
        mustReplay = mustReplay || !followed.log().continues(manifest.version().log());
        if (!mustReplay) {
            mustReplay = true; // in case this fails half-way
            followed.log().catchUp();
            mustReplay = false;
        }
        if (mustReplay) {
            Followed before = followed;
            if (hints.isEmpty() || !before.log().leadsTo(manifest.version().log())) {
                hints = new SkipHints(parts.options().memoryBudget());
            }
            followed =
                    Followed.open(
                            parts.directory(), manifest, parts.environment(), parts.options());
            mustReplay = false;
            before.forgetBefore(Long.MAX_VALUE, parts.state().view());
        }
        followed.forgetBefore(first, parts.state().view());
    }

    /**
     * Publishes the sequence number and then the view. In this order, a concurrent reader may
     * combine the new number with the old view, which is safe: it sees only that view's part of the
     * log. In the other order, it could read at the old number from new tables that have dropped
     * the versions it needs.
     */
    private void show() {
        parts.state().publish(followed.log().nextSequence() - 1);
        parts.tables()
                .follow(
                        parts.state(),
                        parts.tasks().reclaimer(),
                        followed.memtables().memtables(),
                        followed.log().segments().reversed().toArray(Segment[]::new),
                        hints);
    }

    /** Waits for a refresh in progress to end. Called after the store has been marked closed. */
    synchronized void await() {
        // acquiring the monitor is the wait
    }

    /** Closes the segments and memtables that were read but never published. */
    synchronized void close() throws IOException {
        followed.close();
    }
}
