package dev.logkv.engine.store;

import dev.logkv.ChangeFeed;
import dev.logkv.FeedInfo;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.LogKVException;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.NamedLock;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.store.feed.FeedHold;
import dev.logkv.engine.store.feed.FeedLosses;
import dev.logkv.engine.store.feed.FeedPoint;
import dev.logkv.engine.store.feed.FeedReader;
import dev.logkv.engine.store.feed.FeedSeek;
import dev.logkv.engine.store.feed.NamedFeeds;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens, lists and drops the change feeds of a store. A named feed is locked while it is open, so
 * it has one consumer at a time. Thread-safe.
 */
final class StoreFeeds {

    private final StoreParts parts;
    private final Catalog catalog;

    /** Null if the store is open for writing. */
    private final @Nullable StoreReader storeReader;

    /** The locks of open feeds, with their names. */
    private final Map<NamedLock, String> locks = new ConcurrentHashMap<>();

    /** The feeds whose files are open. */
    private final Set<StoreFeed> open = ConcurrentHashMap.newKeySet();

    StoreFeeds(StoreParts parts, Catalog catalog, @Nullable StoreReader storeReader) {
        this.parts = parts;
        this.catalog = catalog;
        this.storeReader = storeReader;
    }

    /**
     * Opens a feed.
     *
     * @param name the feed's name, or null for an unnamed feed
     */
    ChangeFeed open(@Nullable String name, FeedStart start) {
        Snapshot snapshot =
                start instanceof FeedStart.WithSnapshot ? new StoreSnapshot(parts) : null;
        try {
            return openWith(
                    name,
                    origin ->
                            name == null
                                    ? unnamed(
                                            origin,
                                            hold -> begin(origin, start, snapshot, ignored -> hold))
                                    : named(name, start, snapshot, origin));
        } catch (Throwable failure) {
            if (snapshot != null) {
                snapshot.close();
            }
            throw failure;
        }
    }

    /**
     * Opens a feed that resumes right after a position.
     *
     * @param name the feed's name, or null for an unnamed feed
     */
    ChangeFeed resume(@Nullable String name, FeedPosition position) {
        UUID id = parts.checkpointer().id();
        if (!position.storeId().equals(id)) {
            throw FeedLosses.because(
                    ("the position belongs to store %s, but this is store %s (a"
                                    + " restored or repaired store, or a checkpoint, has its own id)")
                            .formatted(position.storeId(), id),
                    position.sequence() + 1);
        }
        FeedPoint from = FeedPoint.of(position);
        if (from.log().segment() > parts.state().view().segments()[0].header().number()) {
            // The position is past the active segment, even if a preallocated file has its number.
            throw FeedLosses.of(LogGap.ofReplaced(from.log()));
        }
        return openWith(
                name,
                origin ->
                        name == null
                                ? unnamed(origin, hold -> resume(origin, from, ignored -> hold))
                                : resume(origin, from, at -> moved(name, at, origin.store())));
    }

    private StoreFeed resume(
            Origin origin, FeedPoint from, Step<LogPosition, @Nullable FeedHold> holding)
            throws IOException {
        return read(origin, from, from.sequence(), null, holding);
    }

    /** A step of opening a feed, run on an engine thread. */
    @FunctionalInterface
    private interface Step<T extends @Nullable Object, R extends @Nullable Object> {
        R apply(T input) throws IOException;
    }

    /**
     * The store that a feed reads from.
     *
     * @param directory a handle on the store's directory, owned by this feed
     * @param lock the lock on the feed's name, or null
     */
    private record Origin(
            Directory directory,
            StoredManifest store,
            FeedReader.Writer writer,
            @Nullable NamedLock lock) {}

    private StoreFeed openWith(@Nullable String name, Step<Origin, StoreFeed> opening) {
        if (name != null && name.isBlank()) {
            throw new IllegalArgumentException("the name of a feed is empty");
        }
        if (storeReader != null) {
            return call("changes", () -> openFiles(name, opening));
        }
        // Make the snapshot's data and the feed's start position durable.
        parts.groupCommit().sync();
        StoreFeed feed = call("changes", () -> openFiles(name, opening));
        try {
            // The log must durably contain the bucket changes that the feed already knows of.
            parts.groupCommit().sync();
            // Make the store notice the feed's hold file. While a hold retains the log, the log is
            // synced every second, regardless of the options.
            call("changes", parts.segments().finished()::isHeldNow);
            feed.skip();
            return feed;
        } catch (Throwable failure) {
            Cleanup.after(failure, feed::close);
            throw failure;
        }
    }

    private StoreFeed openFiles(@Nullable String name, Step<Origin, StoreFeed> opening)
            throws IOException {
        Directory directory =
                parts.environment().fileSystem().openDirectoryForReading(parts.directory().path());
        NamedLock lock = null;
        try {
            lock = name == null ? null : lock(name);
            directory.share();
            StoredManifest store = LiveManifest.read(directory, found -> found);
            return opening.apply(new Origin(directory, store, writer(directory), lock));
        } catch (Throwable failure) {
            NamedLock taken = lock;
            Cleanup.after(failure, () -> unlock(taken));
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private NamedLock lock(String name) throws IOException {
        NamedLock lock = writable().tryLock(LostFeeds.PREFIX + name, NamedLock.Mode.EXCLUSIVE);
        if (lock == null) {
            throw new LogKVException.Locked(
                    "feed '%s' is already open: stop the other consumer, or give each its own name"
                            .formatted(name),
                    new LogKVException.Locked(parts.directory().path(), "by another consumer"));
        }
        locks.put(lock, name);
        return lock;
    }

    private void unlock(@Nullable NamedLock lock) throws IOException {
        if (lock != null && locks.remove(lock) != null) {
            lock.close();
        }
    }

    /** Releases the files and names of the feeds that are still open. Engine threads only. */
    void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (StoreFeed feed : open) {
            cleanup.run(feed::release);
        }
        for (NamedLock lock : locks.keySet()) {
            cleanup.run(() -> unlock(lock));
        }
        cleanup.finish();
    }

    private StoreFeed unnamed(Origin origin, Step<@Nullable FeedHold, StoreFeed> opening)
            throws IOException {
        FeedHold passing = passing(origin.store());
        try {
            return opening.apply(passing);
        } catch (Throwable failure) {
            if (passing != null) {
                Cleanup.after(failure, passing::end);
            }
            throw failure;
        }
    }

    private StoreFeed named(
            String name, FeedStart start, @Nullable Snapshot snapshot, Origin origin)
            throws IOException {
        Directory directory = origin.directory();
        StoredManifest store = origin.store();
        NamedFeeds feeds = new NamedFeeds(writable());
        Hold hold = feeds.find(name);
        if (hold != null
                && NamedFeeds.isOf(store, hold)
                && (snapshot == null || NamedFeeds.isAcknowledged(hold))) {
            if (snapshot != null) {
                snapshot.close();
            }
            return resume(origin, FeedPoint.at(hold.from()), ignored -> feeds.open(hold));
        }
        if (snapshot == null) {
            feeds.checkNew(name);
            if (!store.version().branch().equals(Version.TRUNK)) {
                parts.events()
                        .warn(
                                "feed '%s' starts as a new feed in a restored store or checkpoint."
                                        + " If its consumer followed the original, drop the feed"
                                        + " and begin again with a snapshot",
                                name);
            }
        }
        place(directory, sequence(start, snapshot, directory)); // throws before the feed is created
        // Hold the log before looking up the start again, so that it cannot be deleted.
        long now = nowMillis();
        feeds.begin(name, store, LogPosition.at(store.version().log()), hold, now);
        try {
            return begin(
                    origin,
                    start,
                    snapshot,
                    at -> feeds.open(feeds.begin(name, store, at, hold, now)));
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> feeds.revert(name, hold));
            throw failure;
        }
    }

    /**
     * Sets a named feed's acknowledged position. The feed may be new, or already past that
     * position.
     */
    private FeedHold moved(String name, LogPosition to, StoredManifest store) throws IOException {
        NamedFeeds feeds = new NamedFeeds(writable());
        Hold known = feeds.find(name);
        FeedHold hold =
                feeds.open(
                        known != null && NamedFeeds.isOf(store, known)
                                ? known
                                : feeds.begin(name, store, to, known, nowMillis()));
        hold.acknowledge(to, nowMillis());
        return hold;
    }

    /**
     * Creates a temporary hold that retains the log while an unnamed feed is open. Returns null if
     * this process cannot write one.
     */
    private @Nullable FeedHold passing(StoredManifest store) {
        try {
            NamedFeeds feeds = new NamedFeeds(writable());
            long number = parts.environment().random().nextLong();
            return feeds.open(feeds.beginPassing(number, store, nowMillis()));
        } catch (IOException | RuntimeException e) {
            // Continue without a hold. The feed throws FeedLost if it falls too far behind.
            return null;
        }
    }

    private long nowMillis() {
        return parts.environment().clock().millis();
    }

    private FeedReader.Writer writer(Directory directory) {
        return storeReader != null
                ? FeedReader.Writer.elsewhere(fsyncLog(directory))
                : new Present();
    }

    /**
     * Syncs the log that another process wrote and this one has read. A feed starts after that
     * data, and no log record marks it as durable yet.
     *
     * @return the log position up to which the log is durable, or 0
     */
    private long fsyncLog(Directory directory) {
        Segment[] segments = parts.state().view().segments();
        long end = segments[0].header().basePosition() + segments[0].usedBytes();
        try {
            for (Segment segment : segments) {
                LogFiles.of(directory).fsync(segment.header().number());
            }
            return end;
        } catch (IOException e) {
            return 0; // read-only media have nothing to sync
        }
    }

    private StoreFeed begin(
            Origin origin,
            FeedStart start,
            @Nullable Snapshot snapshot,
            Step<LogPosition, @Nullable FeedHold> holding)
            throws IOException {
        long after = sequence(start, snapshot, origin.directory());
        return read(
                origin, FeedPoint.at(place(origin.directory(), after)), after, snapshot, holding);
    }

    /**
     * Opens the log reader and creates the feed.
     *
     * @param holding returns the feed's hold, given its start position
     */
    private StoreFeed read(
            Origin origin,
            FeedPoint from,
            long after,
            @Nullable Snapshot snapshot,
            Step<LogPosition, @Nullable FeedHold> holding)
            throws IOException {
        FeedReader reader =
                FeedReader.open(
                        origin.directory(),
                        loads(origin.directory()),
                        origin.store(),
                        from,
                        after,
                        // The current buckets, from which the reader derives the earlier ones.
                        catalog.buckets(),
                        origin.writer());
        StoreFeed feed;
        try {
            FeedHold hold = holding.apply(reader.point().log());
            feed =
                    new StoreFeed(
                            parts,
                            storeReader,
                            reader,
                            after,
                            snapshot,
                            hold,
                            () -> unlock(origin.lock()),
                            open::remove);
            open.add(feed);
        } catch (Throwable failure) {
            Cleanup.after(failure, reader::close);
            throw failure;
        }
        if (parts.health().isClosed()) {
            feed.release(); // a concurrent close may have missed this feed
        }
        return feed;
    }

    /** Returns the sequence number of the last operation before the feed starts. */
    private long sequence(FeedStart start, @Nullable Snapshot snapshot, Directory directory)
            throws IOException {
        long newest = parts.readPath().visibleSequence();
        return switch (start) {
            case FeedStart.Now ignored -> newest;
            case FeedStart.WithSnapshot ignored -> snapshot == null ? newest : snapshot.sequence();
            case FeedStart.Oldest ignored -> {
                LogPosition oldest = FeedSeek.oldest(directory, loads(directory));
                yield oldest == null ? newest : oldest.nextSequence() - 1;
            }
            case FeedStart.After(long sequence) -> {
                if (sequence > newest) {
                    throw new IllegalArgumentException(
                            "sequence number %s is beyond the store's newest, %s: it belongs to"
                                            .formatted(sequence, newest)
                                    + " another store, or this store has been restored since");
                }
                yield sequence;
            }
        };
    }

    private LogPosition place(Directory directory, long after) throws IOException {
        LogPosition place = FeedSeek.before(directory, after);
        if (place == null) {
            LogPosition oldest = FeedSeek.oldest(directory, loads(directory));
            throw FeedLosses.notKept(after + 1, oldest);
        }
        return place;
    }

    private LoadedFiles loads(Directory directory) {
        return new LoadedFiles(parts.environment().fileSystem(), directory);
    }

    /**
     * Drops a feed, and returns whether it existed. The feed must not be open elsewhere, because
     * its consumer would silently lose its position.
     */
    synchronized boolean drop(String name) {
        boolean isOpenHere = locks.containsValue(name);
        if (isOpenHere) {
            parts.events()
                    .warn(
                            "feed '%s' was dropped while it is open; further"
                                    + " acknowledgements are ignored",
                            name);
        }
        return call(
                "drop-feed",
                () -> {
                    NamedLock lock = isOpenHere ? null : lock(name);
                    try {
                        return new NamedFeeds(writable()).drop(name, nowMillis());
                    } finally {
                        unlock(lock);
                    }
                });
    }

    /**
     * Returns a writable handle on the directory. Writing a hold does not require the store's lock.
     */
    private Directory writable() throws IOException {
        Directory directory = parts.directory();
        return storeReader != null
                ? parts.environment().fileSystem().openDirectory(directory.path())
                : directory;
    }

    /** Returns all named feeds. */
    List<FeedInfo> list() {
        return call(
                "feeds",
                () ->
                        new NamedFeeds(parts.directory())
                                .list(
                                        parts.readPath().visibleSequence(),
                                        parts.writePath().endPosition(),
                                        parts.state().view().version().log().number()));
    }

    private <T> T call(String name, Callable<T> action) {
        return call(parts, name, action);
    }

    /** Runs file I/O on an engine thread, and translates failures to public exceptions. */
    private static <T> T call(StoreParts parts, String name, Callable<T> action) {
        try {
            return parts.environment().scheduler().call(name, action);
        } catch (LogGap gap) {
            throw FeedLosses.of(gap);
        } catch (IOException e) {
            throw new LogKVException.Io("cannot read the log for a feed: " + e, e);
        } catch (Exception e) {
            throw parts.health().explain(Faults.rethrow(e));
        }
    }

    /** Like {@code call}, without a result. */
    static void run(StoreParts parts, String name, StoreFeed.FileAction action) {
        call(
                parts,
                name,
                () -> {
                    action.run();
                    return Boolean.TRUE;
                });
    }

    /** The writer's progress, for a store that this process has open for writing. */
    private final class Present implements FeedReader.Writer {

        @Override
        public long durablePosition() {
            return parts.writePath().durablePosition();
        }

        @Override
        public long visibleSequence() {
            return parts.readPath().visibleSequence();
        }
    }
}
