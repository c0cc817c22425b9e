package dev.logkv.engine.table.write;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.Salt;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.piece.Column;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.table.piece.PieceIndex;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Appends the pieces of a table to its file, and enters them into the index and the locator. It
 * also divides the file into {@linkplain Section sections}. Confined to the table's writer.
 */
final class PieceOutput {
    private static final int SECTION_BYTES = 256 << 10;
    private static final int FAN_OUT = 1 << PieceIndex.FAN_OUT_BITS;

    /** A piece of the index that is not written yet, and the separator of its first entry. */
    @SuppressWarnings("ArrayRecordComponent") // equals is never called
    private record Node(BucketKey separator, byte[] keys) {}

    private final FileOutput output;
    private final long table;
    private final LocatorBuilder locator = new LocatorBuilder();
    private final List<Section> sections = new ArrayList<>();

    /** The finished pieces of the index's current level. {@link #node} is the next one. */
    private List<Node> level = new ArrayList<>();

    private final KeyColumns node = new KeyColumns();
    private long indexBytes;
    private int pieces;
    private long lastBucket = -1;

    /** Starts after the table's header. */
    PieceOutput(FileOutput output, long table) {
        this.output = output;
        this.table = table;
        output.startSection();
    }

    int pieces() {
        return pieces;
    }

    /** Returns about the size of the index so far. */
    long indexBytes() {
        return indexBytes;
    }

    /** Appends the pieces of a batch, whose checksums it salts in place. */
    void append(Batch batch, PiecePacker.Packed packed) throws IOException {
        byte[] bytes = packed.bytes();
        long start = output.position();
        int at = 0;
        int first = 0;
        for (int end : packed.ends()) {
            PieceHeader header =
                    Objects.requireNonNull(PieceHeader.parse(bytes, at, packed.length() - at));
            salt(bytes, at + header.keysEnd(), start + at);
            if (header.valuesBytes() > 0) {
                int checksum = at + header.bytes() - PieceHeader.CHECKSUM_BYTES;
                salt(bytes, checksum, start + at + header.valuesStart());
            }
            enter(batch, first, end, start + at, header.bytes());
            at += header.bytes();
            first = end;
        }
        output.append(bytes, 0, packed.length());
        endSectionIfFull();
    }

    private void salt(byte[] bytes, int checksum, long offset) {
        int plain = (int) Layouts.U32_IN_ARRAY.get(bytes, checksum);
        Layouts.U32_IN_ARRAY.set(bytes, checksum, plain ^ Salt.of(table, offset));
    }

    /** Appends the only entry of a batch, whose value is too large to be copied into the batch. */
    void appendLarge(Batch batch, MemorySegment value) throws IOException {
        long start = output.position();
        appendKeys(encode(batch.keys), 0, (int) value.byteSize());
        int salt = Salt.of(table, output.position());
        int checksum = StoredChecksum.of(value, 0, value.byteSize());
        output.append(value, 0, value.byteSize());
        appendNumber(checksum ^ salt, Integer.BYTES);
        enter(batch, 0, 1, start, output.position() - start);
        endSectionIfFull();
    }

    private static byte[] encode(KeyColumns keys) {
        byte[] encoded = new byte[keys.encodedBytesMax()];
        return Arrays.copyOf(encoded, keys.encode(0, keys.entries(), null, encoded));
    }

    private void appendKeys(byte[] keys, int flags, int valuesBytes) throws IOException {
        byte[] bytes = new byte[PieceHeader.BYTES_MAX + keys.length];
        int end = PieceHeader.write(bytes, 0, flags, keys.length, valuesBytes, 0, 0) + keys.length;
        System.arraycopy(keys, 0, bytes, end - keys.length, keys.length);
        int checksum = StoredChecksum.of(bytes, 0, end) ^ Salt.of(table, output.position());
        output.append(bytes, 0, end);
        appendNumber(checksum, Integer.BYTES);
    }

    private void appendNumber(long number, int bytes) throws IOException {
        byte[] word = new byte[Long.BYTES];
        Layouts.U64_IN_ARRAY.set(word, 0, number);
        output.append(word, 0, bytes);
    }

    private void enter(Batch batch, int first, int end, long offset, long bytes) {
        for (int entry = first; entry < end; entry++) {
            if (batch.areNewest[entry]) {
                locator.add(batch.hashes[entry], offset);
            }
        }
        // The separator is the shortest prefix of the first key that is not before the last one.
        boolean startsBucket = batch.keys.get(Column.BUCKET, first) != lastBucket;
        long length = startsBucket ? 0 : batch.keys.get(Column.SHARED_BYTES, first) + 1;
        describe(batch.keys.prefix(first, length), offset, bytes, end - first);
        lastBucket = batch.keys.get(Column.BUCKET, end - 1);
        pieces++;
    }

    /** Adds an entry to the index's current level. */
    private void describe(BucketKey separator, long offset, long bytes, int entries) {
        node.add(separator);
        node.set(Column.PIECE_OFFSET, offset);
        node.set(Column.PIECE_BYTES, bytes);
        node.set(Column.PIECE_ENTRIES, entries);
        if (node.entries() == FAN_OUT) {
            endNode();
        }
    }

    private void endNode() {
        if (node.entries() > 0) {
            level.add(new Node(node.prefix(0, LogKV.KEY_BYTES_MAX), encode(node)));
            indexBytes += level.getLast().keys().length;
            node.clear();
        }
    }

    private void endSectionIfFull() {
        if (output.sectionBytes() >= SECTION_BYTES) {
            sections.add(Section.end(output, "data"));
        }
    }

    /** Ends the data with its padding, appends the locator, and returns the locator's offset. */
    long appendLocator() throws IOException {
        output.pad(LocatorLines.LINE_BYTES);
        sections.add(Section.end(output, "data"));
        long offset = output.position();
        locator.writeTo(output, LocatorLines.of(table, offset));
        sections.add(Section.end(output, "locator"));
        return offset;
    }

    int sections() {
        return sections.size();
    }

    /**
     * Appends the index, from its leaves up, and the list of sections. Returns the root's offset,
     * or 0.
     */
    long appendIndex() throws IOException {
        long root = 0;
        for (boolean hasRoot = pieces == 0; !hasRoot; ) {
            endNode();
            List<Node> nodes = level;
            level = new ArrayList<>();
            for (Node each : nodes) {
                root = output.position();
                appendKeys(each.keys(), PieceHeader.OF_INDEX, 0);
                describe(each.separator(), root, output.position() - root, 0);
            }
            hasRoot = nodes.size() == 1;
        }
        for (Section section : sections) {
            appendNumber(section.bytes(), Long.BYTES);
            appendNumber(section.checksum(), Integer.BYTES);
        }
        return root;
    }

    /** Frees the native memory. */
    void close() {
        locator.close();
    }
}
