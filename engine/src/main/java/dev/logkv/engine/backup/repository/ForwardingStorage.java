package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage that forwards every call to another storage, or to a subdirectory of it. Subclasses
 * override the calls that they change.
 */
public class ForwardingStorage implements BackupStorage {
    public final BackupStorage target;

    /** The start of all names in the target: nothing, or a subdirectory and a slash. */
    private final String root;

    public ForwardingStorage(BackupStorage target) {
        this(target, "");
    }

    ForwardingStorage(BackupStorage target, String root) {
        this.target = target;
        this.root = root;
    }

    @Override
    public String location() {
        return target.location() + ("/" + root).substring(0, root.length());
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        target.put(root + name, content);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        return target.putIfAbsent(root + name, content);
    }

    @Override
    public boolean copy(String source, String name) throws IOException {
        return target.copy(root + source, root + name);
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        return target.get(root + name, offset, bytesMax);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        return relative(target.list(root + prefix));
    }

    @Override
    public void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        target.list(root + prefix, (name, size) -> visitor.accept(relative(name), size));
    }

    @Override
    public SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        return relative(target.listAfter(root + prefix, root + name));
    }

    @Override
    public Duration age(String name) throws IOException {
        return target.age(root + name);
    }

    @Override
    public void delete(List<String> names) throws IOException {
        target.delete(names.stream().map(root::concat).toList());
    }

    private SortedMap<String, Long> relative(SortedMap<String, Long> listed) {
        SortedMap<String, Long> sizes = new TreeMap<>();
        listed.forEach((name, size) -> sizes.put(relative(name), size));
        return sizes;
    }

    private String relative(String name) {
        return name.substring(root.length());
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
