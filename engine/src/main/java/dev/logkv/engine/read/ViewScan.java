package dev.logkv.engine.read;

import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.Operation;
import org.jspecify.annotations.Nullable;

/**
 * The restartable scan of one cursor. Every restart reads the same pinned view, at the same
 * sequence number and time. A restart ahead of the current entry reuses the open sources, and any
 * other opens new ones. Not thread-safe.
 */
final class ViewScan implements Navigator.Scan {

    private final ReadState state;
    private final LiveEntries.Reader reader;
    private final Overlay overlay;
    private LiveEntries entries;

    /**
     * The skip hints that were known when the cursor was opened, and those that it has found since
     * it first reopened its sources. Null until then.
     */
    private @Nullable SkipHints fork;

    /**
     * Creates a scan that owns a pin of the reader's view.
     *
     * @param entries the unstarted iterator over the cursor's range
     */
    ViewScan(ReadState state, LiveEntries.Reader reader, Overlay overlay, LiveEntries entries) {
        this.state = state;
        this.reader = reader;
        this.overlay = overlay;
        this.entries = entries;
    }

    /** Returns the iterator, which a restart may replace. */
    LiveEntries entries() {
        return entries;
    }

    @Override
    public boolean next() {
        return entries.next();
    }

    @Override
    public byte[] key() {
        Operation entry = entries.current();
        return Bytes.copy(entry.bytes(), entry.keyOffset(), entry.keyBytes());
    }

    @Override
    public void restart(KeyRange rest) {
        if (entries.seekAhead(rest)) {
            return;
        }
        ReadPath.settle(reader.view());
        if (fork == null) {
            fork = reader.hints().fork(reader.gaps());
        }
        entries = LiveEntries.open(reader.with(fork), rest, overlay);
    }

    /** Releases the skip hints and the view. Call it only once. */
    void close() {
        if (fork != null) {
            fork.close();
        }
        state.unpin(reader.view());
    }
}
