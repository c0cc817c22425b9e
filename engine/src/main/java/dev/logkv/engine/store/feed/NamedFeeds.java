package dev.logkv.engine.store.feed;

import dev.logkv.FeedInfo;
import dev.logkv.FeedLost;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a store's change feeds. Each feed has a {@link Hold}, which records its
 * acknowledged position and retains the log from there. Engine threads only.
 */
public final class NamedFeeds {

    /** The name prefix that distinguishes the holds of feeds from those of backups. */
    private static final String PREFIX = LostFeeds.PREFIX;

    /**
     * The prefix of markers that record that a feed name was dropped. Such a name can be used for a
     * new feed, even if {@link LostFeeds#ANY} marks all other names as possibly lost.
     */
    private static final String DROPPED = "gone ";

    /** The prefix of the temporary holds of open unnamed feeds. */
    private static final String PASSING = "open ";

    /** How long a segment is retained for an unnamed feed after the store no longer needs it. */
    private static final long PASSING_AGE_MILLIS = 60_000;

    /** A temporary hold that has not moved for this long was left by a dead process. */
    private static final long FORGOTTEN_MILLIS = 86_400_000;

    private final Directory directory;
    private final Holds holds;

    /**
     * Creates a handle on the feeds of a store.
     *
     * @param directory the store's directory, opened for writing
     */
    public NamedFeeds(Directory directory) {
        this.directory = directory;
        this.holds = new Holds(directory);
    }

    /**
     * Returns the hold of a feed, which may be {@linkplain #isOf inherited}.
     *
     * @return null if there is no such feed
     * @throws LogKVException.Corruption if its file is corrupt
     */
    public @Nullable Hold find(String name) throws IOException {
        return holds.read(PREFIX + name);
    }

    /** Returns whether a hold was created in this store, rather than inherited from another. */
    public static boolean isOf(StoredManifest store, Hold hold) {
        return !hold.isMarker()
                && hold.storeId().equals(store.storeId())
                && hold.branch().equals(store.version().branch());
    }

    /**
     * Checks that a feed without a position in this store is new.
     *
     * @throws FeedLost if the feed belongs, or may belong, to the store from which this store was
     *     restored, repaired or copied
     */
    public void checkNew(String name) throws IOException {
        if (find(name) != null) {
            throw FeedLosses.because(
                    "feed '%s' belongs to the store from which this store was restored, repaired or copied, and cannot be used until it is dropped"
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
     * Creates a feed's hold, which retains the log from a position. Durable on return.
     *
     * @param earlier the hold that is replaced and whose limits are kept, or null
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
     * Returns whether a feed has ever been acknowledged. If not, its consumer may have only part of
     * the initial snapshot.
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
     * Creates the temporary hold of an unnamed feed. It retains the log briefly, so that a consumer
     * that keeps up loses nothing. Also deletes abandoned temporary holds.
     *
     * @param number distinguishes the hold from others
     */
    public Hold beginPassing(long number, StoredManifest store, long nowMillis) throws IOException {
        for (String name : holds.names()) {
            Hold left = name.startsWith(PASSING) ? holds.readIfIntact(name) : null;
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

    /** Drops a feed; returns whether it existed or may have existed. */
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
     * Returns all named feeds, ordered by name.
     *
     * @param sequence the newest sequence number
     * @param endPosition the position of the end of the log
     * @param logBegins the number of the first segment that the store itself needs
     */
    public List<FeedInfo> list(long sequence, long endPosition, long logBegins) throws IOException {
        LogFiles files = LogFiles.of(directory);
        List<FeedInfo> feeds = new ArrayList<>();
        for (String name : holds.names()) {
            Hold hold = name.startsWith(PREFIX) ? holds.readIfIntact(name) : null;
            if (hold != null && !name.equals(PREFIX + LostFeeds.ANY)) {
                feeds.add(
                        new FeedInfo(
                                name.substring(PREFIX.length()),
                                hold.from().nextSequence() - 1,
                                hold.from().nextSequence() > sequence
                                        ? 0 // ignore later records that have no operations
                                        : behindBytes(files, hold.from(), endPosition),
                                files.bytes(hold.from().segment(), logBegins),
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
}
