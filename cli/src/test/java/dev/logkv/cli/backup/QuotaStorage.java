package dev.logkv.cli.backup;

import dev.logkv.BackupStorage;
import dev.logkv.BackupStorageProvider;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Provides object stores in memory as {@code quota://NAME}. Each holds 200 KB. */
public final class QuotaStorage implements BackupStorageProvider {
    private static final long BYTES_MAX = 200_000;
    private static final Map<String, Bucket> BUCKETS = new ConcurrentHashMap<>();

    @Override
    public String scheme() {
        return "quota";
    }

    @Override
    public BackupStorage open(String url) {
        return BUCKETS.computeIfAbsent(url, _ -> new Bucket(url, new TreeMap<>()));
    }

    private record Bucket(String location, SortedMap<String, byte[]> objects)
            implements BackupStorage {

        @Override
        public synchronized void put(String name, byte[] content) throws IOException {
            long bytes = objects.values().stream().mapToLong(object -> object.length).sum();
            if (bytes + content.length > BYTES_MAX) {
                throw new Full("the quota is reached", null);
            }
            objects.put(name, content);
        }

        @Override
        public synchronized boolean putIfAbsent(String name, byte[] content) throws IOException {
            boolean isAbsent = !objects.containsKey(name);
            if (isAbsent) {
                put(name, content);
            }
            return isAbsent;
        }

        @Override
        public synchronized byte @Nullable [] get(String name, long offset, int bytesMax) {
            byte[] all = objects.get(name);
            return all == null
                    ? null
                    : Arrays.copyOfRange(
                            all, (int) offset, (int) Math.min(offset + bytesMax, all.length));
        }

        @Override
        public synchronized SortedMap<String, Long> list(String prefix) {
            SortedMap<String, Long> sizes = new TreeMap<>();
            objects.subMap(prefix, prefix + Character.MAX_VALUE)
                    .forEach((name, content) -> sizes.put(name, (long) content.length));
            return sizes;
        }

        @Override
        public synchronized void delete(List<String> names) {
            names.forEach(objects::remove);
        }
    }
}
