package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.admin.StoreAdmin;
import dev.logkv.engine.compaction.TreeShape;
import dev.logkv.engine.compaction.ValueSettings;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.Residency;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.tailing.LogFollower;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.SkipHints;
import dev.logkv.engine.read.View;
import dev.logkv.engine.task.Events;
import dev.logkv.engine.tree.TableSet;
import dev.logkv.engine.version.FileNames;
import dev.logkv.engine.version.LiveManifest;
import dev.logkv.engine.version.LogReach;
import dev.logkv.engine.version.Manifest;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A store that is only read, whoever may be writing to it. It is made of the same parts as a store
 * that is written to; most of them have nothing to do. This shows it what another process has
 * written since.
 *
 * <p>Engine threads only.
 */
final class StoreReader {

    private final StoreParts parts;
    private final Manifest manifest;
    private final MappedFiles files;

    /** As the caller gave it: a symbolic link in it may be changed. */
    private final Path path;

    private Followed followed;

    /** Kept only while the log is known to continue the history that they describe. */
    private SkipHints hints;

    /** Whether the log has to be read again from where it begins. */
    private boolean isBroken;

    private StoreReader(
            StoreParts parts, Manifest manifest, MappedFiles files, Path path, Followed followed) {
        this.files = files;
        this.path = path;
        this.parts = parts;
        this.manifest = manifest;
        this.followed = followed;
        this.hints = parts.state().view().hints();
    }

    /** The log, and the indexes over it. */
    private record Followed(LogFollower log, RecoveredIndexes indexes) {

        static Followed open(
                Directory directory, Manifest manifest, Environment environment, Options options)
                throws IOException {
            RecoveredIndexes indexes =
                    new RecoveredIndexes(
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
                                indexes),
                        indexes);
            } catch (Throwable failure) {
                indexes.close();
                throw failure;
            }
        }

        /**
         * Lets go of the segments before one, and their indexes.
         *
         * @param shown what it has stays open
         */
        void forgetBefore(long number, View shown) throws IOException {
            while (!log.segments().isEmpty()
                    && log.segments().getFirst().header().number() < number) {
                Segment segment = log.forgetFirst();
                Memtable memtable = indexes.forgetFirst();
                if (!shown.holds(segment)) {
                    memtable.close();
                    segment.close();
                }
            }
        }

        void close() throws IOException {
            indexes.close();
            log.close();
        }
    }

    /**
     * Opens a store.
     *
     * @throws IOException if there is none, or it cannot be read
     * @throws LogKVException.Corruption if it could not be opened for writing either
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
                                + " have names with digits that are not ASCII, as release 0.1.0"
                                + " gave them in some locales: open the store once for writing",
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
        Residency residency =
                new Residency(directory, Runtime.getRuntime().maxMemory() + options.memoryBudget());
        MappedFiles files = new MappedFiles(directory);
        files.check(manifest.version());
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
                                .assemble(followed.log().recovered(), followed.indexes());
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

    /** Shows what the store has by now. */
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
                    readOn();
                    reach.check(followed.log().lastNumber());
                    if (followed.log().nextSequence() <= parts.state().visibleSequence()) {
                        throw StoredManifest.replaced(stored.name()); // by an older copy
                    }
                    show();
                    files.forgetUnlisted();
                    return stored;
                });
    }

    /** Returns whether the path that was opened leads elsewhere by now, through a link. */
    boolean isPathSwitched() throws IOException {
        FileSystem fileSystem = parts.environment().fileSystem();
        return !fileSystem.realPath(path).equals(fileSystem.realPath(parts.directory().path()));
    }

    private void readOn() throws IOException {
        long first = manifest.version().log().number();
        isBroken = isBroken || !followed.log().continues(manifest.version().log());
        if (!isBroken) {
            isBroken = true; // in case this fails half-way
            followed.log().readOn();
            isBroken = false;
        }
        if (isBroken) {
            Followed before = followed;
            if (hints.isEmpty() || !before.log().leadsTo(manifest.version().log())) {
                hints = new SkipHints(parts.options().memoryBudget());
            }
            followed =
                    Followed.open(
                            parts.directory(), manifest, parts.environment(), parts.options());
            isBroken = false;
            before.forgetBefore(Long.MAX_VALUE, parts.state().view());
        }
        followed.forgetBefore(first, parts.state().view());
    }

    /**
     * The number becomes visible before the view: with the old view it shows all that this has of
     * the log, and no table lacks a version that is still to be read. Whoever begins to read at the
     * number keeps the view, so he waits until both are there: see {@link Beginning}.
     */
    private void show() {
        synchronized (parts.snapshots()) {
            parts.state().publish(followed.log().nextSequence() - 1);
            parts.tables()
                    .follow(
                            parts.state(),
                            parts.reclaimer(),
                            followed.indexes().memtables(),
                            followed.log().segments().reversed().toArray(Segment[]::new),
                            hints);
        }
    }

    /** Waits until nothing is read any more. When the store is closed for everybody else. */
    synchronized void await() {
        // whoever refreshes has found out and is done
    }

    /** Closes what was read and never shown. */
    synchronized void close() throws IOException {
        followed.close();
    }
}
