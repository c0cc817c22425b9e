package dev.logkv.testkit.fuzz;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** A simulated directory that presents a fuzz input to a parser as files. */
public final class FuzzFiles implements AutoCloseable {

    /** Provides the memory pool that all instances share. */
    private static final SimulatedFileSystem MEMORY = SimulatedFileSystem.inMemory();

    private final SimulatedFileSystem fs = MEMORY.another();
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);

    /** Returns a directory with one file. */
    public static FuzzFiles of(String name, byte[] content) throws IOException {
        return new FuzzFiles().add(name, content);
    }

    /** Adds a file. */
    public FuzzFiles add(String name, byte[] content) throws IOException {
        try (StoreFile file = directory.create(name)) {
            file.write(0, MemorySegment.ofArray(content));
        }
        return this;
    }

    /** Returns the directory that contains the files. */
    public Directory directory() {
        return directory;
    }

    public SimulatedFileSystem fileSystem() {
        return fs;
    }

    /** Fails if a parser has left a file open or mapped. */
    @Override
    public void close() throws IOException {
        directory.close();
        fs.assertNothingLeaked();
        fs.close();
    }
}
