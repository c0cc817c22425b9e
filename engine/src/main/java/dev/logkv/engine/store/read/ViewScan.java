package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;

/**
 * The restartable scan of one cursor. Every restart reads the same pinned view, at the same
 * sequence number and time. A restart ahead of the current entry reuses the open sources, and any
 * other opens new ones. Not thread-safe.
 */
final class ViewScan implements Navigator.Scan {

    private final Pin pin;
    private final LiveEntries.Reader reader;
    private final Overlay overlay;
    private LiveEntries entries;

    /**
     * Creates a scan that owns a pin of the reader's view.
     *
     * @param entries the unstarted iterator over the cursor's range
     */
    ViewScan(Pin pin, LiveEntries.Reader reader, Overlay overlay, LiveEntries entries) {
        this.pin = pin;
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
        return entry.copyOfKey();
    }

    @Override
    public void restart(KeyRange rest) {
        if (entries.seekAhead(rest)) {
            return;
        }
        ReadPath.settle(reader.view());
        // The cursor's own hints are those from its opening, and those that it finds from now on.
        SkipHints fork = pin.hints;
        if (fork == null) {
            fork = reader.hints().fork(reader.gaps());
            pin.hints = fork;
        }
        entries = LiveEntries.open(reader.with(fork), rest, overlay);
    }

    Pin pin() {
        return pin;
    }
}
