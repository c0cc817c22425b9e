package dev.logkv;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link Bucket#peekAll} for a source that reads one key at a time. */
final class Peeks {
    private Peeks() {}

    static List<Peek> oneByOne(
            List<byte[]> keys, int valueBytesMax, Function<byte[], byte @Nullable []> source) {
        var peeks = new ArrayList<Peek>(keys.size());
        CacheOnly.run(() -> keys.forEach(key -> peeks.add(peek(key, valueBytesMax, source))));
        return peeks;
    }

    private static Peek peek(
            byte[] key, int valueBytesMax, Function<byte[], byte @Nullable []> source) {
        try {
            byte[] value = source.apply(key);
            if (value == null) {
                return new Peek(Peek.Status.ABSENT, null);
            }
            return value.length > valueBytesMax
                    ? new Peek(Peek.Status.TOO_LONG, null)
                    : new Peek(Peek.Status.FOUND, value);
        } catch (CacheMiss ignored) {
            return new Peek(Peek.Status.ON_DISK, null);
        }
    }
}
