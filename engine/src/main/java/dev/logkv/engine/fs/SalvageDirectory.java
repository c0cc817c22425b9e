package dev.logkv.engine.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A directory on a device that cannot read some of it any more. Here it reads as zeros, and
 * somebody is told where. So whoever looks for what is whole meets damage that he can go around,
 * and not an error that ends his work. Nothing can be changed.
 */
public final class SalvageDirectory extends ReadOnlyDirectory {

    /** Is told of what cannot be read. */
    @FunctionalInterface
    public interface Listener {

        /**
         * Takes the place from which on a file cannot be read.
         *
         * @param offset of the first byte, of each file once
         */
        void unreadable(String file, long offset, IOException reason);
    }

    private final Directory directory;
    private final Predicate<String> isSearched;
    private final Listener listener;

    /** Files of which a part cannot be read. Guarded by this. */
    private final Set<String> damaged = new HashSet<>();

    /**
     * @param isSearched of which files the whole is read before they are mapped; others are mapped
     *     as they are
     */
    public SalvageDirectory(Directory directory, Predicate<String> isSearched, Listener listener) {
        super(directory);
        this.directory = directory;
        this.isSearched = isSearched;
        this.listener = listener;
    }

    @Override
    public StoreFile open(String name) throws IOException {
        return new ReadableFile(directory.open(name), isSearched.test(name), this::isDamaged);
    }

    private void isDamaged(String name, long offset, IOException reason) {
        synchronized (this) {
            if (!damaged.add(name)) {
                return;
            }
        }
        listener.unreadable(name, offset, reason);
    }

    /** What is mapped of a damaged file is a copy in memory. */
    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return mapping.isMapped() && super.load(name, mapping, offset, bytes);
    }
}
