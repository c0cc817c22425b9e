package dev.logkv.engine.store.feed;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LostFeeds;
import java.io.IOException;

/**
 * The <i>hold</i> of an open change feed: a file that stops the store from deleting the log that
 * the feed has not acknowledged. Updates are durable on return. Engine threads only; not
 * thread-safe.
 */
public final class FeedHold {

    private final Holds holds;
    private Hold hold;

    /**
     * The hold that this object last tried to write. The file may contain it even if the write
     * failed.
     */
    private Hold attempted;

    /** Whether this object has written the file, and its last write has succeeded. */
    private boolean isWritten;

    FeedHold(Holds holds, Hold hold) {
        this.holds = holds;
        this.hold = hold;
        this.attempted = hold;
    }

    /** Returns whether the feed has a name. */
    public boolean isNamed() {
        return hold.name().startsWith(LostFeeds.PREFIX);
    }

    /** Returns where the held log starts. */
    public LogPosition from() {
        return hold.from();
    }

    /** Returns when the feed was last acknowledged, or created. */
    public long movedMillis() {
        return hold.movedMillis();
    }

    /** Releases the log before a position. */
    public void acknowledge(LogPosition position, long nowMillis) throws IOException {
        replace(hold.movedTo(position, Math.max(nowMillis, hold.createdMillis() + 1)));
    }

    /**
     * Advances the hold past operations that the feed does not deliver to consumers. This is not an
     * acknowledgement, so the consumer can still resume from an earlier position. The hold
     * therefore moves to a later segment, which releases the earlier segments, only once half of
     * the retention time has passed since the last acknowledgement.
     */
    public void skipTo(LogPosition position, long nowMillis) throws IOException {
        if (position.segment() == hold.from().segment()
                || nowMillis - hold.movedMillis() >= hold.ageMillisMax() / 2) {
            replace(hold.movedTo(position, hold.movedMillis()));
        }
    }

    /** Sets the retention limits in bytes and time. */
    public void limit(long bytes, long millis) throws IOException {
        replace(hold.withLimits(bytes, millis));
    }

    private void replace(Hold next) throws IOException {
        if (!isNamed() || isStillOwned()) {
            attempted = next;
            boolean isInPlace = isWritten && next.from().segment() == hold.from().segment();
            isWritten = false;
            if (isInPlace) {
                holds.overwrite(next);
            } else {
                holds.put(next);
            }
            isWritten = true;
        }
        hold = next;
    }

    /**
     * Checks that the hold file still belongs to this feed. Returns false if the feed was dropped,
     * so that the file is not recreated. Throws if the file was changed from outside. The lock on
     * the feed's name does not rule that out: older releases do not take the lock, and a restore
     * deletes the lock file.
     */
    private boolean isStillOwned() throws IOException {
        Hold stored;
        try {
            stored = holds.read(hold.name());
        } catch (LogKVException.Corruption e) {
            // The caller rewrites the corrupt file, which repairs it.
            return true;
        }
        if (stored == null) {
            return false;
        }
        if (!stored.equals(hold) && !stored.equals(attempted)) {
            throw FeedLosses.because(
                    "another consumer has changed this feed's position, or the store's files were replaced",
                    hold.from().nextSequence());
        }
        hold = stored;
        return true;
    }

    /** Deletes the hold of an unnamed feed. The hold of a named feed is kept. */
    public void end() throws IOException {
        if (!isNamed()) {
            holds.drop(hold.name());
        }
    }
}
