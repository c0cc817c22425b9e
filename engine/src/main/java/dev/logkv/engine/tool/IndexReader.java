package dev.logkv.engine.tool;

import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.tree.version.TokenFile;
import dev.logkv.engine.typed.bucket.StoredIndex;
import dev.logkv.engine.typed.codec.Schema;
import dev.logkv.engine.typed.codec.SchemaEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the records of a snapshot through a stored secondary index, without the application's
 * classes. Thread-safe.
 */
public final class IndexReader {

    private final LogKV db;
    private final StoredIndex index;
    private final BucketReader records;

    /**
     * Opens an index of a store on disk.
     *
     * @throws IllegalStateException if the index is missing or unbuilt, or a migration is
     *     unfinished
     */
    public IndexReader(LogKV db, Snapshot snapshot, String bucket, String name) {
        this.db = db;
        index = new StoredIndex(db, snapshot, bucket, name);
        records = snapshot.reader(db.bucket(bucket));
    }

    /** Returns why the index may disagree with the records, or null if it is trusted. */
    public @Nullable String doubt() throws IOException {
        var doubts = new ArrayList<String>();
        try (Directory directory =
                new DiskFileSystem().openDirectory(db.directory().orElseThrow())) {
            if (!index.hasToken(TokenFile.read(directory))) {
                doubts.add("may have missed a write, as after a command's write or a restore");
            }
        }
        if (!index.hasCurrentFingerprint()) {
            doubts.add(
                    "cannot be confirmed to fit the bucket's codecs, as after a failed migration or an upgrade");
        }
        return doubts.isEmpty() ? null : String.join(", and ", doubts);
    }

    /** Returns the type of the index keys. */
    public StoredCodecs.Type keys() {
        Schema terms = index.terms();
        Schema first = terms.parts().getFirst();
        return new StoredCodecs.Type(
                terms.parts().size() == 1 && first.label().isEmpty() ? first : terms, true);
    }

    /**
     * Encodes an index key or its leading components. The result is a prefix of exactly the
     * matching index entries.
     */
    public byte[] bound(Object tree) {
        return new SchemaEncoder(false, false).encodeBound(index.terms(), tree);
    }

    /**
     * Like {@link #bound}, but for an index of strings or bytes, the result matches every key that
     * starts with the given value.
     */
    public byte[] prefix(Object tree) {
        if (!List.of("string", "bytes").contains(keys().scalarKind())) {
            return bound(tree);
        }
        // To get the encoding without its terminator, encode the value with two different suffixes
        // and keep the common prefix. Both suffixes are valid as text and as hexadecimal.
        byte[] continued = bound(tree + "aa");
        return Arrays.copyOf(continued, Arrays.mismatch(continued, bound(tree + "bb")));
    }

    /** Throws if the index key has a descending component and the bounds are in the wrong order. */
    public void checkRange(byte[] from, byte[] to) {
        new StoredCodecs.Type(index.terms(), true).checkRange(from, to);
    }

    /**
     * Returns a cursor over the records whose index keys are in a range, in index order. A record
     * appears once for each of its index keys in the range.
     */
    public Cursor scan(Range bounds) {
        return new IndexCursor(index, records, bounds);
    }
}
