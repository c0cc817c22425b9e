package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** A file wrapper. It must implement the methods that make a file grow. */
interface ForwardingFile extends StoreFile {

    StoreFile file();

    @Override
    default String name() {
        return file().name();
    }

    @Override
    default boolean isCurrent() throws IOException {
        return file().isCurrent();
    }

    @Override
    default long size() throws IOException {
        return file().size();
    }

    @Override
    default void clear(long from, long to) throws IOException {
        file().clear(from, to);
    }

    @Override
    default long read(long offset, MemorySegment target) throws IOException {
        return file().read(offset, target);
    }

    @Override
    default boolean fsyncCoversMappings() {
        return file().fsyncCoversMappings();
    }

    @Override
    default MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException {
        return file().map(bytes, writable, arena);
    }

    @Override
    default void unload(MemorySegment mapping) {
        file().unload(mapping);
    }

    @Override
    default void close() throws IOException {
        file().close();
    }

    @Override
    default void fsync() throws IOException {
        file().fsync();
    }

    @Override
    default void fsync(MemorySegment stored) throws IOException {
        file().fsync(stored);
    }

    @Override
    default void fsyncFirst(MemorySegment mapping, long bytes) throws IOException {
        file().fsyncFirst(mapping, bytes);
    }
}
