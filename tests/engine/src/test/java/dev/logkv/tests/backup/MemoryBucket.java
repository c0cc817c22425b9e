package dev.logkv.tests.backup;

import dev.logkv.BackupStorage;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object store in memory, whose clients suffer the faults of a network. Threads may share one
 * client, but nothing else.
 */
public final class MemoryBucket {
    /** What happens to a request. */
    public enum Fault {
        NONE,
        /** It is refused, and has no effect. */
        THROTTLED,
        /** It takes effect, but the call fails. */
        REPLY_LOST,
        /** It takes effect twice, because the client repeats it after a lost reply. */
        REPEATED,
        /** The call times out, and the request arrives at {@link #deliverLate}. */
        LATE
    }

    public final NavigableMap<String, byte[]> objects = new TreeMap<>();

    /** The number of requests of each kind, as S3 would bill them. */
    public final Map<String, Integer> requests = new TreeMap<>();

    /** The quota. A write that would exceed it is refused. */
    public long bytesMax = Long.MAX_VALUE;

    /**
     * The size as of the last {@link #recount}, if the quota is checked against that, as MinIO
     * does; otherwise -1.
     */
    public long countedBytes = -1;

    /** The clock that dates the objects, or null if the storage does not know their age. */
    public @Nullable InstantSource clock;

    private final Map<String, Long> writtenMillis = new HashMap<>();
    private final List<Supplier<?>> late = new ArrayList<>();

    public MemoryBucket copy() {
        var copy = new MemoryBucket();
        copy.objects.putAll(objects);
        return copy;
    }

    public long bytes() {
        return objects.values().stream().mapToLong(object -> object.length).sum();
    }

    public void recount() {
        countedBytes = bytes();
    }

    private void admit(String name, byte[] content) throws IOException {
        if (bytesMax != Long.MAX_VALUE
                && (countedBytes < 0 ? bytes() : countedBytes) + content.length > bytesMax) {
            throw new BackupStorage.Full("the bucket is full", null);
        }
        if (clock != null && !objects.containsKey(name)) {
            writtenMillis.put(name, clock.millis());
        }
    }

    public void deliverLate() {
        for (Supplier<?> request : late.reversed()) {
            var ignored = request.get();
        }
        late.clear();
    }

    public void flipBit(String name) {
        byte[] bytes = objects.get(name).clone();
        bytes[bytes.length / 2] ^= 1;
        objects.put(name, bytes);
    }

    public BackupStorage client() {
        return client(() -> Fault.NONE);
    }

    /** Returns a client that asks for the fate of each request just before it. */
    public BackupStorage client(Supplier<Fault> faults) {
        return new BackupStorage() {
            @Override
            public String location() {
                return "memory://bucket";
            }

            @Override
            public void put(String name, byte[] content) throws IOException {
                admit(name, content);
                send("PUT", () -> objects.put(name, content));
            }

            @Override
            public boolean putIfAbsent(String name, byte[] content) throws IOException {
                admit(name, content);
                return send("PUT", () -> objects.putIfAbsent(name, content) == null);
            }

            @Override
            public byte[] get(String name, long offset, int bytesMax) throws IOException {
                byte[] all = send("GET", () -> objects.get(name));
                return all == null
                        ? null
                        : Arrays.copyOfRange(
                                all,
                                (int) Math.min(offset, all.length),
                                (int) Math.min(offset + bytesMax, all.length));
            }

            @Override
            public SortedMap<String, Long> list(String prefix) throws IOException {
                SortedMap<String, Long> sizes = new TreeMap<>();
                send("LIST", () -> objects.subMap(prefix, prefix + Character.MAX_VALUE))
                        .forEach((name, bytes) -> {
                            int slash = name.indexOf('/', prefix.length());
                            sizes.put(
                                    slash < 0 ? name : name.substring(0, slash + 1),
                                    slash < 0 ? bytes.length : 0L);
                        });
                requests.merge("LIST", sizes.size() / 1_000, Integer::sum);
                return sizes;
            }

            @Override
            public SortedMap<String, Long> listAfter(String prefix, String name)
                    throws IOException {
                SortedMap<String, Long> sizes = new TreeMap<>();
                send("LIST", () -> objects.subMap(name, false, prefix + Character.MAX_VALUE, false))
                        .forEach((found, bytes) -> sizes.put(found, (long) bytes.length));
                return sizes;
            }

            @Override
            public boolean copy(String source, String name) throws IOException {
                return send(
                        "COPY",
                        () ->
                                objects.containsKey(source)
                                        && objects.compute(
                                                        name,
                                                        (ignored, unused) -> objects.get(source))
                                                != null);
            }

            @Override
            public Duration age(String name) throws IOException {
                return send(
                        "LIST",
                        () ->
                                Duration.ofMillis(
                                        clock == null
                                                ? 0
                                                : clock.millis()
                                                        - writtenMillis.getOrDefault(
                                                                name, clock.millis())));
            }

            @Override
            public void delete(List<String> names) throws IOException {
                send("DELETE", () -> objects.keySet().removeAll(Set.copyOf(names)));
            }

            private synchronized <T> T send(String kind, Supplier<T> request) throws IOException {
                Fault fault = faults.get();
                requests.merge(kind, 1, Integer::sum);
                switch (fault) {
                    case NONE, THROTTLED -> {}
                    case REPLY_LOST, REPEATED -> {
                        T ignored = request.get();
                    }
                    case LATE -> late.add(request);
                }
                if (fault != Fault.NONE && fault != Fault.REPEATED) {
                    throw new IOException("injected: " + fault);
                }
                return request.get();
            }
        };
    }
}
