package dev.logkv.tests.model;

import static dev.logkv.tests.model.YearSite.assertSame;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A process of an {@link OperatorYear} that keeps a replica of the production store. After it has
 * caught up, the replica equals the model. It may get an error instead, but only after an event for
 * which one is documented; it then starts over.
 */
final class YearFollower implements AutoCloseable {

    enum Kind {
        /** Refreshes a read-only store. */
        READER,
        /** Reads a feed, and resumes it by its name. */
        NAME,
        /** Reads a feed, and resumes it from a position that it stores with the replica. */
        POSITION
    }

    final Kind kind;
    private final YearSite site;
    private Map<String, String> replica;
    private String position;
    private @Nullable LogKV store;
    private @Nullable ChangeFeed feed;
    private boolean mayFail;

    YearFollower(YearSite site, Kind kind) {
        this.site = site;
        this.kind = kind;
        startOver();
    }

    /**
     * Notes that the store was replaced or corrupted, or that the retained log may have expired.
     */
    void allowError() {
        mayFail = true;
    }

    /** Applies up to this many batches. Everything written must be durable. */
    void advance(int batches) {
        try {
            if (kind == Kind.READER ? refresh() : consume(batches)) {
                assertSame("the replica of " + kind, replica, site.model);
                site.count(kind + " caught up");
                mayFail = false;
            }
        } catch (LogKVException | FeedLost e) {
            if (!mayFail) {
                throw e;
            }
            site.count(kind + " got an error");
            startOver();
        }
    }

    private boolean refresh() {
        if (store == null) {
            store = site.openReadOnly();
        } else {
            assertSame("a reader before its refresh", YearSite.content(store), replica);
            store.refresh();
        }
        replica = YearSite.content(store);
        return true;
    }

    /** Returns whether the feed has reached the end of the log. */
    private boolean consume(int batches) {
        if (store == null) {
            store = site.openReadOnly();
            feed =
                    kind == Kind.NAME
                            ? store.changes(kind.name(), FeedStart.now())
                            : store.changesAfter(kind.name(), FeedPosition.parse(position));
        }
        int left = batches;
        for (ChangeBatch batch; left > 0 && (batch = feed.next()) != null; left--) {
            batch.changes().forEach(this::apply);
        }
        acknowledge();
        return left > 0;
    }

    private void apply(Change change) {
        String bucket = change.bucket();
        switch (change) {
            case Change.Put put ->
                    replica.put(
                            YearSite.name(bucket, put.key()), YearSite.TEXT.decode(put.value()));
            case Change.Delete delete -> replica.remove(YearSite.name(bucket, delete.key()));
            case Change.DeleteRange delete -> YearSite.removeRange(replica, bucket, delete.range());
            case Change.DropBucket ignored -> YearSite.removeRange(replica, bucket, Range.all());
        }
    }

    private void acknowledge() {
        position = feed.position().toString();
        feed.acknowledge();
    }

    void startOver() {
        close();
        mayFail = false;
        if (kind == Kind.READER) {
            refresh();
        } else {
            store = site.openReadOnly();
            store.dropFeed(kind.name());
            feed = store.changes(kind.name(), FeedStart.snapshot());
            replica = YearSite.content(store, feed.snapshot());
            acknowledge();
        }
    }

    /** Checks that the feed's name is locked, since a second consumer would steal changes. */
    void checkNameIsTaken() {
        if (feed != null && !mayFail) {
            assertThatThrownBy(() -> site.db().changes(kind.name(), FeedStart.now()))
                    .isInstanceOf(LogKVException.Locked.class);
        }
    }

    /** Stops the process. The next {@link #advance} restarts it. */
    @Override
    public void close() {
        try (LogKV ignored = store;
                ChangeFeed unused = feed) {
            store = null;
            feed = null;
        }
    }
}
