package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A directory wrapper. It must implement the methods that change files or report disk space. */
interface ForwardingDirectory extends Directory {

    Directory directory();

    @Override
    default Path path() {
        return directory().path();
    }

    @Override
    default Arena newArena() {
        return directory().newArena();
    }

    @Override
    default List<String> list() throws IOException {
        return directory().list();
    }

    @Override
    default boolean isEmpty() throws IOException {
        return directory().isEmpty();
    }

    @Override
    default boolean link(String name, Directory target) throws IOException {
        return directory().link(name, target);
    }

    @Override
    default int links(String name) throws IOException {
        return directory().links(name);
    }

    @Override
    default @Nullable FileStamp stamp(String name) throws IOException {
        return directory().stamp(name);
    }

    @Override
    default boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return directory().load(name, mapping, offset, bytes);
    }

    @Override
    default boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return directory().isResident(name, mapping, offset, bytes);
    }

    @Override
    default PositionalReader openReader(String name, boolean isDirect) throws IOException {
        return directory().openReader(name, isDirect);
    }

    @Override
    default long memoryBytes() {
        return directory().memoryBytes();
    }

    @Override
    default void share() throws IOException {
        directory().share();
    }

    @Override
    default @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) throws IOException {
        return directory().tryLock(name, mode);
    }

    @Override
    default boolean hasWriter() throws IOException {
        return directory().hasWriter();
    }

    @Override
    default void close() throws IOException {
        directory().close();
    }
}
