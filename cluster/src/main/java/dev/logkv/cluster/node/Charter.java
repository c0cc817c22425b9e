package dev.logkv.cluster.node;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The initial state of a cluster that several peers create together. Every replica starts from this
 * state, so each shard has all its voters from the beginning.
 *
 * @param content the initial entries of each shard's store. Some are random, so the peers cannot
 *     generate them independently
 */
record Charter(Placement placement, List<Effects.Changes> content) {
    /**
     * Creates a charter by running {@code preparer} on an empty scratch store and copying its
     * entries.
     */
    static Charter draft(Placement placement, Consumer<LogKV> preparer, Path scratch)
            throws IOException {
        DurableFiles.deleteRecursively(scratch);
        var content = new ArrayList<Effects.Changes>();
        try (LogKV store = LogKV.open(scratch)) {
            preparer.accept(store);
            for (String name : store.bucketNames()) {
                content.add(new Effects.Changes(name, List.of(), entries(store.bucket(name))));
            }
        }
        DurableFiles.deleteRecursively(scratch);
        return new Charter(placement, content);
    }

    /** Writes the content to an empty store. */
    void fill(LogKV store) {
        for (Effects.Changes changes : content) {
            Bucket bucket = store.bucket(changes.bucket());
            store.write(batch -> changes.addTo(batch, bucket));
        }
    }

    byte[] encode() {
        return new Encoder()
                .putArray(placement.encode())
                .putArray(new Entry.Round(new Entry.Basis(0, -1), 0, content).encode())
                .toBytes();
    }

    static @Nullable Charter decodeOptional(byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        var in = new Decoder(bytes, "the cluster's charter");
        return new Charter(
                Placement.decode(in.getArray()),
                ((Entry.Round) Entry.decode(ByteBuffer.wrap(in.getArray()))).changes());
    }

    private static List<Write> entries(Bucket bucket) {
        var writes = new ArrayList<Write>();
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                writes.add(new Write(cursor.key(), cursor.value(), Write.NO_DEADLINE, 0));
            }
        }
        return writes;
    }
}
