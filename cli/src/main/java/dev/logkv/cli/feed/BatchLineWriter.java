package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.FeedPosition;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BytesName;
import dev.logkv.cli.record.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes batches of operations as JSON lines, which {@link BatchReader} reads. */
public final class BatchLineWriter {

    /** Length of the parts of a split value, in bytes. */
    private static final int PART_BYTES = 1 << 20;

    private final OutputStream out;
    private final int partBytes;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private long bytes;

    /**
     * Returns each bucket's text converter, which detects bytes that {@code logkv write} would
     * misread if they were written as text.
     */
    private Function<String, BucketText> texts = _ -> BucketText.RAW;

    /** Creates a writer. The stream should be buffered, and is not closed. */
    public BatchLineWriter(OutputStream out) {
        this(out, Integer.MAX_VALUE);
    }

    private BatchLineWriter(OutputStream out, int partBytes) {
        this.out = out;
        this.partBytes = partBytes;
    }

    /** Returns a writer that splits large values, so that no line exceeds a reader's limit. */
    public static BatchLineWriter splittingValues(OutputStream out) {
        return new BatchLineWriter(out, PART_BYTES);
    }

    /**
     * Returns a writer for a store's change feed. It uses hexadecimal wherever {@code logkv write}
     * would misread text, so both {@code apply} and {@code write} can read the output.
     */
    public static BatchLineWriter ofChanges(OutputStream out, LogKV db) {
        var writer = new BatchLineWriter(out);
        var known = new HashMap<String, BucketText>();
        writer.texts = bucket -> known.computeIfAbsent(bucket, _ -> new BucketText(db, bucket, ""));
        return writer;
    }

    /** Writes an operation of the current batch. */
    public void change(Change change) throws IOException {
        operation(change instanceof Change.Put put ? afterParts(put) : change);
    }

    /** Writes all but the last part of a large value, and returns the put of the rest. */
    private Change afterParts(Change.Put put) throws IOException {
        byte[] value = put.value();
        int from = 0;
        for (; value.length - from > partBytes; from += partBytes) {
            byte[] part = Arrays.copyOfRange(value, from, from + partBytes);
            line(json -> {
                begin(json, "part", "");
                bytes(json, "value", part, BucketText.RAW);
            });
        }
        return from == 0
                ? put
                : new Change.Put(
                        put.bucket(),
                        put.key(),
                        Arrays.copyOfRange(value, from, value.length),
                        put.expiry());
    }

    private void operation(Change change) throws IOException {
        BucketText types = texts.apply(change.bucket());
        line(json -> {
            switch (change) {
                case Change.Put put -> {
                    begin(json, "put", change.bucket());
                    bytes(json, "key", put.key(), types);
                    bytes(json, "value", put.value(), types);
                    if (put.expiry() != null) {
                        json.writeStringProperty("expires", put.expiry().toString());
                    }
                }
                case Change.Delete delete -> {
                    begin(json, "delete", change.bucket());
                    bytes(json, "key", delete.key(), types);
                }
                case Change.DeleteRange delete -> {
                    begin(json, "deleteRange", change.bucket());
                    range(json, delete.range(), types);
                }
                case Change.DropBucket _ -> begin(json, "dropBucket", change.bucket());
            }
        });
    }

    /**
     * Writes a line that announces a bucket, encoded as the deletion of an empty range in it. Older
     * readers would reject a dedicated operation, but treat this deletion as a no-op.
     */
    public void bucket(String name) throws IOException {
        byte[] bound = {'-'};
        change(new Change.DeleteRange(name, Range.of(bound, bound)));
    }

    /** Writes the operation that deletes all data. It must be alone in its batch. */
    public void clear(boolean isExport) throws IOException {
        line(json -> {
            begin(json, "clear", "");
            if (isExport) {
                json.writeBooleanProperty("export", true);
            }
        });
    }

    /** Ends a batch that has no sequence number. */
    public void commit() throws IOException {
        line(json -> json.writeNumberProperty("commit", 0));
    }

    /**
     * Ends a batch of a change feed.
     *
     * @param sequence the sequence number of its last operation
     * @param after everything up to this sequence number precedes the batch
     * @param isContinued whether the next batch continues the same bulk load
     * @param store the ID of the source store, or null if an earlier line had it
     * @param position the feed position after the batch, or null to omit it
     */
    public void commit(
            long sequence,
            long after,
            boolean isContinued,
            @Nullable UUID store,
            @Nullable FeedPosition position)
            throws IOException {
        line(json -> {
            json.writeNumberProperty("commit", sequence);
            json.writeNumberProperty("after", after);
            if (store != null) {
                json.writeStringProperty("store", store.toString());
            }
            if (position != null) {
                json.writeStringProperty("position", position.toString());
            }
            if (isContinued) {
                json.writeBooleanProperty("more", true);
            }
        });
    }

    /** Returns the number of bytes written. */
    public long bytes() {
        return bytes;
    }

    private interface Members {
        void write(JsonGenerator json);
    }

    private void line(Members members) throws IOException {
        buffer.reset();
        try (JsonGenerator json = Json.generator(buffer)) {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
        }
        buffer.write('\n');
        buffer.writeTo(out);
        bytes += buffer.size();
    }

    private static void begin(JsonGenerator json, String operation, String bucket) {
        json.writeStringProperty("op", operation);
        if (!bucket.isEmpty()) {
            json.writeStringProperty("bucket", bucket);
        }
    }

    private static void range(JsonGenerator json, Range range, BucketText types) {
        byte @Nullable [] from = range.from();
        byte @Nullable [] to = range.to();
        if (from != null) {
            bytes(json, "from", from, types);
        }
        if (to != null) {
            bytes(json, "to", to, types);
        }
        if (from == null && to == null) {
            json.writeBooleanProperty("all", true);
        }
    }

    private static void bytes(JsonGenerator json, String name, byte[] bytes, BucketText types) {
        String text = KeyText.utf8(bytes);
        if (text != null && !types.isMisread(bytes, !name.equals("value"))) {
            json.writeStringProperty(name, text);
        } else {
            json.writeStringProperty(name + BytesName.CAMEL_HEX, HexFormat.of().formatHex(bytes));
        }
    }
}
