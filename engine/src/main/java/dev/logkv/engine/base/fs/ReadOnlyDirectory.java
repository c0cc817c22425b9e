package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A directory wrapper that rejects every modification with an {@link IllegalStateException}. */
class ReadOnlyDirectory implements Directory {

    private final Directory directory;

    ReadOnlyDirectory(Directory directory) {
        this.directory = directory;
    }

    private IllegalStateException refusal() {
        return new IllegalStateException(path() + " was opened for reading only");
    }

    @Override
    public Path path() {
        return directory.path();
    }

    @Override
    public Arena newArena() {
        return directory.newArena();
    }

    @Override
    public List<String> list() throws IOException {
        return directory.list();
    }

    @Override
    public boolean isEmpty() throws IOException {
        return directory.isEmpty();
    }

    @Override
    public StoreFile create(String name) {
        throw refusal();
    }

    @Override
    public StoreFile open(String name) throws IOException {
        return directory.open(name);
    }

    @Override
    public void rename(String from, String to) {
        throw refusal();
    }

    @Override
    public void delete(String name) {
        throw refusal();
    }

    @Override
    public boolean link(String name, Directory target) throws IOException {
        return directory.link(name, target);
    }

    @Override
    public @Nullable FileStamp stamp(String name) throws IOException {
        return directory.stamp(name);
    }

    @Override
    public int links(String name) throws IOException {
        return directory.links(name);
    }

    @Override
    public void sync() {
        throw refusal();
    }

    @Override
    public long freeBytes() throws IOException {
        return directory.freeBytes();
    }

    @Override
    public long deviceBytes() throws IOException {
        return directory.deviceBytes();
    }

    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return directory.load(name, mapping, offset, bytes);
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return directory.isResident(name, mapping, offset, bytes);
    }

    @Override
    public PositionalReader openReader(String name, boolean isDirect) throws IOException {
        return directory.openReader(name, isDirect);
    }

    @Override
    public long memoryBytes() {
        return directory.memoryBytes();
    }

    @Override
    public void lock() {
        throw refusal();
    }

    @Override
    public @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) throws IOException {
        return directory.tryLock(name, mode);
    }

    @Override
    public boolean hasWriter() throws IOException {
        return directory.hasWriter();
    }

    @Override
    public void share() throws IOException {
        directory.share();
    }

    @Override
    public @Nullable Exclusion exclude() {
        throw refusal();
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
