package dev.logkv.engine.base.fs;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A directory wrapper that rejects every modification with an {@link IllegalStateException}. */
class ReadOnlyDirectory implements ForwardingDirectory {

    private final Directory directory;

    ReadOnlyDirectory(Directory directory) {
        this.directory = directory;
    }

    @Override
    public Directory directory() {
        return directory;
    }

    private IllegalStateException refusal() {
        return new IllegalStateException(path() + " was opened for reading only");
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
    public void lock() {
        throw refusal();
    }

    @Override
    public @Nullable Exclusion exclude() {
        throw refusal();
    }
}
