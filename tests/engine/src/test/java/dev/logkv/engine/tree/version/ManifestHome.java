package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Test helpers that create, recover, read and overwrite manifests in a simulated directory. */
final class ManifestHome {

    static final UUID STORE_ID = new UUID(0x0123456789abcdefL, 0xfedcba9876543210L);
    static final long HASH_SEED = 0x1122334455667788L;

    /** Room for only a few edits per manifest file, which is then 4,096 bytes long. */
    static final long ROOM_BYTES = 100;

    private static final Path STORE = Path.of("/store");

    private ManifestHome() {}

    static Directory directory(SimulatedFileSystem fs) {
        return fs.openDirectory(STORE);
    }

    static Manifest create(SimulatedFileSystem fs) throws IOException {
        return create(fs, Version.EMPTY);
    }

    static Manifest create(SimulatedFileSystem fs, Version version) throws IOException {
        return Manifest.create(directory(fs), STORE_ID, HASH_SEED, version, ROOM_BYTES);
    }

    static void delete(SimulatedFileSystem fs, String name) throws IOException {
        directory(fs).delete(name);
        directory(fs).sync();
    }

    static @Nullable Manifest recover(SimulatedFileSystem fs) throws IOException {
        return Manifest.recover(directory(fs), ROOM_BYTES);
    }

    /** Returns the recovered version, or null if there is no manifest. */
    static @Nullable Version recoveredVersion(SimulatedFileSystem fs) throws IOException {
        try (Manifest manifest = recover(fs)) {
            return manifest == null ? null : manifest.version();
        }
    }

    static SortedMap<String, byte[]> files(SimulatedFileSystem fs) throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        Directory directory = directory(fs);
        for (String name : directory.list()) {
            try (StoreFile file = directory.open(name)) {
                files.put(name, ManifestFile.read(file));
            }
        }
        return files;
    }

    static byte[] content(SimulatedFileSystem fs, String name) throws IOException {
        return Objects.requireNonNull(files(fs).get(name), name);
    }

    /** Durably creates or replaces a file. */
    static void replace(SimulatedFileSystem fs, String name, byte[] content) throws IOException {
        Directory directory = directory(fs);
        if (directory.list().contains(name)) {
            directory.delete(name);
        }
        try (StoreFile file = directory.create(name)) {
            file.write(0, MemorySegment.ofArray(content));
            file.fsync();
        }
        directory.sync();
    }
}
