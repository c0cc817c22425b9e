package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.storage.Scan;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a repair has left of a large value. Any of its elements may be missing, or older than its
 * key's entry.
 *
 * @param item the key's entry
 * @param pause lets the caller commit the writes so far, after which all {@link Elements} must be
 *     got again
 */
public record Remains(Item item, Runnable pause) {

    public byte @Nullable [] get(byte[] key) {
        return item.elements().get(key);
    }

    /** Visits the elements whose keys have a prefix, and pauses after each. */
    public void forEach(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
        try (Scan scan = item.elements().scan(Range.prefix(prefix))) {
            while (scan.next()) {
                visitor.accept(scan.key(), scan.value());
                pause.run();
            }
        }
    }
}
