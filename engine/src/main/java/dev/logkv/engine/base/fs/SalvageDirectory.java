package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A read-only view of a directory on a failing disk, for verification and repair. Unreadable pages
 * read as zeros and are reported to a listener. The caller then sees corruption that it can skip
 * instead of an I/O error that aborts its work.
 */
public final class SalvageDirectory extends ReadOnlyDirectory {

    /** Receives read errors. */
    @FunctionalInterface
    public interface Listener {

        /**
         * Reports the first read error in a file; called at most once per file.
         *
         * @param offset the offset of the first unreadable byte
         */
        void unreadable(String file, long offset, IOException reason);
    }

    private final Directory directory;
    private final Predicate<String> isSearched;
    private final Listener listener;

    /** Names of the files with unreadable pages. Guarded by this. */
    private final Set<String> damaged = new HashSet<>();

    /**
     * @param isSearched selects the files that are read completely before they are mapped; the
     *     others are mapped unchecked
     */
    public SalvageDirectory(Directory directory, Predicate<String> isSearched, Listener listener) {
        super(directory);
        this.directory = directory;
        this.isSearched = isSearched;
        this.listener = listener;
    }

    @Override
    public StoreFile open(String name) throws IOException {
        return new SalvageFile(directory.open(name), isSearched.test(name), this::isCorrupt);
    }

    private void isCorrupt(String name, long offset, IOException reason) {
        synchronized (this) {
            if (!damaged.add(name)) {
                return;
            }
        }
        listener.unreadable(name, offset, reason);
    }

    /** Skips a file with unreadable pages, which is an in-memory copy instead of a mapping. */
    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return mapping.isMapped() && super.load(name, mapping, offset, bytes);
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return !mapping.isMapped() || super.isResident(name, mapping, offset, bytes);
    }
}
