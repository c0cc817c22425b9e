package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory as an object store. Changes need the directory's lock. Engine threads only. */
public record DirectoryStorage(Directory directory) implements BackupStorage {

    @Override
    public String location() {
        return directory.path().toString();
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        directory.replace(name, RepositoryFiles.unfinishedName(name), content);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        if (get(name, 0, 1) != null) {
            // An earlier attempt may have created the file, but failed to sync the directory.
            directory.sync();
            return false;
        }
        put(name, content);
        return true;
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        try (StoreFile file = directory.openIfPresent(name)) {
            int bytes = file == null ? 0 : Math.clamp(file.size() - offset, 0, bytesMax);
            return file == null ? null : ByteSource.of(file).read(offset, bytes);
        }
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        for (String name : directory.list()) {
            if (name.startsWith(prefix) && RepositoryFiles.isOwn(name)) {
                try (StoreFile file = directory.openIfPresent(name)) {
                    if (file != null) {
                        sizes.put(name, file.size());
                    }
                }
            }
        }
        return sizes;
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            try {
                directory.delete(name);
            } catch (IOException e) {
                if (!FileFailure.isMissing(e)) {
                    throw e;
                }
            }
        }
        directory.sync();
    }
}
