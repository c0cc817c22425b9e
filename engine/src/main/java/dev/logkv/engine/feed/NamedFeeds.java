package dev.logkv.engine.feed;

import dev.logkv.FeedInfo;
import dev.logkv.FeedLost;
import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The feeds that a store keeps its log for. Each has a {@link Hold}, which says how far it was
 * acknowledged. Engine threads only.
 */
public final class NamedFeeds {

    /** Tells the holds of feeds from those of backups. */
    private static final String PREFIX = LostFeeds.PREFIX;

    /** Markers of dropped names, which {@link LostFeeds#ANY} no longer covers. */
    private static final String DROPPED = "gone ";

    /** Those of feeds without a name, for as long as they are open. */
    private static final String PASSING = "open ";

    /** How long a file is kept for such a feed after the log was done with it. */
    private static final long PASSING_AGE_MILLIS = 60_000;

    /** One that was not moved for so long was left behind by a process that died. */
    private static final long FORGOTTEN_MILLIS = 86_400_000;

    private final Directory directory;
    private final Holds holds;

    /**
     * @param directory of the store, with the right to write to it
     */
    public NamedFeeds(Directory directory) {
        this.directory = directory;
        this.holds = new Holds(directory);
    }

    /**
     * Returns the hold of a feed, which may be {@linkplain #isOf inherited}.
     *
     * @return null if there is no such feed
     * @throws LogKVException.Corruption if its file is damaged
     */
    public @Nullable Hold find(String name) throws IOException {
        return holds.read(PREFIX + name);
    }

    /** Returns whether a hold was made in a store, and not inherited from another one. */
    public static boolean isOf(StoredManifest store, Hold hold) {
        return !hold.isMarker()
                && hold.storeId().equals(store.storeId())
                && hold.branch().equals(store.version().branch());
    }

    /**
     * Checks that a feed without a position in this store is new.
     *
     * @throws FeedLost if it followed the store that this one was made from, or may have
     */
    public void checkNew(String name) throws IOException {
        if (find(name) != null) {
            throw FeedLosses.because(
                    "feed '%s' followed the store that this one was restored, repaired or copied from, and is lost until it is dropped"
                            .formatted(name),
                    1);
        }
        if (mayBeInherited(name)) {
            throw FeedLosses.because(
                    ("this store comes from a backup that records no feeds, so feed '%1$s' may have"
                                    + " missed changes. If it is new, call dropFeed(\"%1$s\") once"
                                    + " (changes --name '%1$s' --drop); dropping the empty name declares"
                                    + " all names new. Otherwise")
                            .formatted(name),
                    1);
        }
    }

    private boolean mayBeInherited(String name) throws IOException {
        List<String> names = holds.names();
        return names.contains(PREFIX + LostFeeds.ANY) && !names.contains(DROPPED + name);
    }

    /** Returns the handle by which an open feed moves its hold. */
    public FeedHold open(Hold hold) {
        return new FeedHold(holds, hold);
    }

    /**
     * Has the store keep its log from a place on. Durable when this returns.
     *
     * @param earlier the feed of this name that is replaced, and whose limits stay, or null
     */
    public Hold begin(
            String name,
            StoredManifest store,
            LogPosition from,
            @Nullable Hold earlier,
            long nowMillis)
            throws IOException {
        Hold hold =
                Hold.create(
                        PREFIX + name, store.storeId(), store.version().branch(), from, nowMillis);
        if (earlier != null) {
            hold = hold.withLimits(earlier.bytesMax(), earlier.ageMillisMax());
        }
        holds.put(hold);
        return hold;
    }

    /**
     * Returns whether a feed was acknowledged since it was made. If not, whoever follows it may
     * have only a part of the snapshot that it began with.
     */
    public static boolean isAcknowledged(Hold hold) {
        return hold.movedMillis() > hold.createdMillis();
    }

    /** Reverts {@link #begin} for a feed that failed to open. */
    public void revert(String name, @Nullable Hold earlier) throws IOException {
        if (earlier == null) {
            holds.drop(PREFIX + name);
        } else {
            holds.put(earlier);
        }
    }

    /**
     * Has the store keep its log for a moment, for a feed without a name: whoever keeps up must not
     * lose anything. Also deletes what such feeds have left.
     *
     * @param number tells it from others
     */
    public Hold beginPassing(long number, StoredManifest store, long nowMillis) throws IOException {
        for (String name : holds.names()) {
            Hold left = name.startsWith(PASSING) ? readable(name) : null;
            if (left != null && nowMillis - left.movedMillis() > FORGOTTEN_MILLIS) {
                holds.drop(name);
            }
        }
        Hold hold =
                Hold.create(
                                PASSING + Long.toHexString(number),
                                store.storeId(),
                                store.version().branch(),
                                LogPosition.at(store.version().log()),
                                nowMillis)
                        .withLimits(Hold.BYTES_MAX, PASSING_AGE_MILLIS);
        holds.put(hold);
        return hold;
    }

    /** Drops a feed; returns whether there was one, or may have been. */
    public boolean drop(String name, long nowMillis) throws IOException {
        boolean isCovered = !name.equals(LostFeeds.ANY) && mayBeInherited(name);
        if (isCovered) {
            holds.put(Hold.marker(DROPPED + name, Hold.NO_BRANCH, nowMillis));
        }
        boolean isThere = holds.names().contains(PREFIX + name);
        if (isThere) {
            holds.drop(PREFIX + name);
        }
        return isThere || isCovered;
    }

    /**
     * Returns all feeds, in the order of their names.
     *
     * @param sequence of the newest operation
     * @param endPosition log position where the log ends
     * @param logBegins number of the first segment that the store needs for itself
     */
    public List<FeedInfo> list(long sequence, long endPosition, long logBegins) throws IOException {
        LogFiles files = LogFiles.of(directory);
        List<FeedInfo> feeds = new ArrayList<>();
        for (String name : holds.names()) {
            Hold hold = name.startsWith(PREFIX) ? readable(name) : null;
            if (hold != null && !name.equals(PREFIX + LostFeeds.ANY)) {
                feeds.add(
                        new FeedInfo(
                                name.substring(PREFIX.length()),
                                hold.from().nextSequence() - 1,
                                hold.from().nextSequence() > sequence
                                        ? 0 // whatever the log says of itself after that
                                        : behindBytes(files, hold.from(), endPosition),
                                keptBytes(hold.from().segment(), logBegins),
                                Instant.ofEpochMilli(hold.movedMillis()),
                                LogGap.after(files, hold.from()) != null));
            }
        }
        return feeds;
    }

    private static long behindBytes(LogFiles files, LogPosition from, long endPosition)
            throws IOException {
        for (long number : files.numbers()) {
            SegmentHeader header = number < from.segment() ? null : files.header(number);
            if (header != null) {
                long offset = number == from.segment() ? from.offset() : 0;
                return Math.max(0, endPosition - header.basePosition() - offset);
            }
        }
        return 0;
    }

    private @Nullable Hold readable(String name) throws IOException {
        try {
            return holds.read(name);
        } catch (LogKVException e) {
            return null; // the store says so by itself
        }
    }

    private long keptBytes(long from, long logBegins) throws IOException {
        LogFiles files = LogFiles.of(directory);
        long bytes = 0;
        for (long number : files.numbers()) {
            if (number >= from && number < logBegins) {
                try (StoreFile file = files.open(number)) {
                    bytes += file == null ? 0 : file.size();
                }
            }
        }
        return bytes;
    }
}
