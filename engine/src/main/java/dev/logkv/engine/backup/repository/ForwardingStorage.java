package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage that forwards every call to another storage. Subclasses override the calls that they
 * change.
 */
public abstract class ForwardingStorage implements BackupStorage {
    public final BackupStorage target;

    public ForwardingStorage(BackupStorage target) {
        this.target = target;
    }

    @Override
    public String location() {
        return target.location();
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        target.put(name, content);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        return target.putIfAbsent(name, content);
    }

    @Override
    public boolean copy(String source, String name) throws IOException {
        return target.copy(source, name);
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        return target.get(name, offset, bytesMax);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        return target.list(prefix);
    }

    @Override
    public void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        target.list(prefix, visitor);
    }

    @Override
    public SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        return target.listAfter(prefix, name);
    }

    @Override
    public Duration age(String name) throws IOException {
        return target.age(name);
    }

    @Override
    public void delete(List<String> names) throws IOException {
        target.delete(names);
    }

    /** Returns a storage whose put-if-absent is a read and a plain write, and so is not atomic. */
    public static BackupStorage withoutConditions(BackupStorage storage) {
        return new ForwardingStorage(storage) {
            @Override
            public boolean putIfAbsent(String name, byte[] content) throws IOException {
                boolean isAbsent = get(name, 0, 1) == null;
                if (isAbsent) {
                    put(name, content);
                }
                return isAbsent;
            }
        };
    }
}
