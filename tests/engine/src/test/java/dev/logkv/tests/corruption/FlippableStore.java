package dev.logkv.tests.corruption;

import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** A simulated store with small blocks and given options, whose bits flip while it is open. */
final class FlippableStore implements AutoCloseable {

    private static final TreeShape SHAPE = new TreeShape(64 << 10, 6, 3, 2 << 10);

    final List<Event> events = new ArrayList<>();

    private final QuietLog quiet = new QuietLog();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final Options options;
    private SimulatedStore store;

    FlippableStore(Options.Builder options) {
        this.options = options.eventListener(events::add).build();
        this.store = SimulatedStore.open(fs, this.options, SHAPE, 1, clock);
    }

    LogKV db() {
        return store.db();
    }

    void advance(long millis) {
        store.scheduler().advance(millis);
    }

    void reopen() {
        db().close();
        store = SimulatedStore.open(fs, options, SHAPE, 1, clock);
    }

    /** Returns the tables and segments. */
    SortedMap<String, byte[]> files() throws IOException {
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, SimulatedStore.PATH);
        files.keySet().removeIf(name -> !name.matches(".*\\.(table|log|values)"));
        return files;
    }

    void flip(String name, long offset, int bits) throws IOException {
        CorruptibleStore.flip(fs, name, offset, bits);
    }

    /** Flips the last bit of some bytes wherever they are stored. */
    void flipIn(byte[] bytes) throws IOException {
        for (Map.Entry<String, byte[]> file : files().entrySet()) {
            byte[] content = file.getValue();
            for (int end = bytes.length; end <= content.length; end++) {
                if (Arrays.equals(content, end - bytes.length, end, bytes, 0, bytes.length)) {
                    flip(file.getKey(), end - 1, 1);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (quiet;
                fs) {
            db().close();
            fs.assertNothingLeaked();
        }
    }
}
