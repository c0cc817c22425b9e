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
 * A view of the objects in another storage whose names start with a prefix, like a subdirectory.
 *
 * @param level the prefix, without its final slash
 */
record NestedStorage(BackupStorage parent, String level) implements BackupStorage {

    @Override
    public String location() {
        return parent.location() + "/" + level;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        parent.put(full(name), content);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        return parent.putIfAbsent(full(name), content);
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        return parent.get(full(name), offset, bytesMax);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        list(prefix, sizes::put);
        return sizes;
    }

    @Override
    public void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        parent.list(
                full(prefix),
                (name, size) -> visitor.accept(name.substring(level.length() + 1), size));
    }

    @Override
    public SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        parent.listAfter(full(prefix), full(name))
                .forEach((found, size) -> sizes.put(found.substring(level.length() + 1), size));
        return sizes;
    }

    @Override
    public Duration age(String name) throws IOException {
        return parent.age(full(name));
    }

    @Override
    public void delete(List<String> names) throws IOException {
        parent.delete(names.stream().map(this::full).toList());
    }

    private String full(String name) {
        return level + "/" + name;
    }
}
