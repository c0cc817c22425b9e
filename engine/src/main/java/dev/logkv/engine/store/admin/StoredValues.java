package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves value pointers for verify and repair. It opens the referenced segments lazily and
 * tolerates corrupt or missing ones. Closing releases them. Engine threads only; not thread-safe.
 */
final class StoredValues implements AutoCloseable {

    private final Directory directory;

    /** Each segment, or the reason that it cannot be opened, by id. */
    private final Map<Long, Found> found = new HashMap<>();

    private record Found(@Nullable ValueSegment segment, String problem) {}

    StoredValues(Directory directory) {
        this.directory = directory;
    }

    /**
     * Returns a segment, opening it if necessary.
     *
     * @throws LogKVException.Corruption if it cannot be opened
     */
    ValueSegment segment(long id) {
        Found known = found.computeIfAbsent(id, this::open);
        if (known.segment() == null) {
            throw new LogKVException.Corruption(SegmentFiles.name(id), 0, known.problem());
        }
        return known.segment();
    }

    private Found open(long id) {
        try {
            return directory.list().contains(SegmentFiles.name(id))
                    ? new Found(ValueSegment.open(directory, id, null, false), "")
                    : new Found(
                            null,
                            "the file is missing, and it contained values that tables point to");
        } catch (LogKVException.Corruption e) {
            return new Found(null, e.problem());
        } catch (IOException e) {
            return new Found(null, "it cannot be read: " + e.getMessage());
        }
    }

    /**
     * Checks the value of a separated operation.
     *
     * @throws LogKVException.Corruption if it cannot be read
     */
    void check(Operation operation) {
        long id = ValuePointer.segment(operation.valueMemory(), operation.valueOffset());
        try {
            segment(id).offsetOf(operation, false);
        } catch (InternalError e) {
            throw new LogKVException.Corruption(
                    SegmentFiles.name(id),
                    ValuePointer.offset(operation.valueMemory(), operation.valueOffset()),
                    "it cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        for (Found opened : found.values()) {
            if (opened.segment() != null) {
                opened.segment().close();
            }
        }
    }
}
