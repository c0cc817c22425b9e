package dev.logkv.server.search.index;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entries of one index, for one command. Not thread-safe. */
public final class IndexStore {
    /** The last key that could not be indexed, and why. */
    public record Failure(String key, String reason) {}

    // The first bytes of the keys, beside those of Heads. On disk: never change.
    private static final byte[] TOTALS = {0};
    private static final byte[] FAILURE = {1};
    private static final String DOCUMENT = "\2";
    private static final String TEXT_HEADS = "\3";
    private static final String CENTER = "\4";
    private static final byte[] NAMES = {0};

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final Elements records;
    private final Elements lists;
    private final long droppedThrough;

    public IndexStore(Keyspace keyspace, Index index) {
        records = keyspace.indexes().records(index.definition().id());
        lists = keyspace.indexes().lists(index.definition().id());
        droppedThrough = index.definition().droppedThrough();
    }

    /** Returns the number of the document in its key, or in that of a posting. */
    public static long numberIn(byte[] posting) {
        return (long) LONG.get(posting, posting.length - Long.BYTES);
    }

    /** Returns the term in a posting's key. */
    public static String headIn(byte[] posting) {
        return new String(posting, 0, posting.length - Long.BYTES, StandardCharsets.ISO_8859_1);
    }

    /** Returns the key of a posting. */
    public static byte[] key(String head, long number) {
        byte[] key = Arrays.copyOf(Text.bytes(head), head.length() + Long.BYTES);
        LONG.set(key, head.length(), number);
        return key;
    }

    public Totals totals() {
        return new Totals(Objects.requireNonNullElse(records.getShared(TOTALS), Bytes.EMPTY));
    }

    public Revisions revisions() {
        return new Revisions(records);
    }

    public @Nullable Failure lastFailure() {
        byte[] stored = records.get(FAILURE);
        if (stored == null) {
            return null;
        }
        List<String> strings = Document.readHeads(ByteBuffer.wrap(stored));
        return new Failure(strings.getFirst(), strings.getLast());
    }

    /** Returns the number of a key's document, or 0 if the key is not indexed. */
    public long numberOf(byte[] name) {
        byte[] number = lists.get(nameKey(name));
        return number == null ? 0 : numberIn(number);
    }

    public boolean hasDocument(long number) {
        return number > droppedThrough && records.contains(key(DOCUMENT, number));
    }

    public Document document(long number) {
        return new Document(
                Objects.requireNonNull(
                        records.get(key(DOCUMENT, number)), "an index lacks a document"));
    }

    /** Opens a scan of the documents from a number on, which the caller must close. */
    public Scan documentsFrom(long number) {
        return records.scan(Range.of(key(DOCUMENT, number), key(DOCUMENT, Long.MAX_VALUE)));
    }

    /** Returns the document at which a scan from {@link #documentsFrom} is. */
    public static Document documentAt(Scan scan) {
        return new Document(scan.value());
    }

    /** Returns the value of a posting, or null if it is absent. */
    public byte @Nullable [] posting(byte[] key) {
        return lists.get(key);
    }

    /** Opens a scan of postings, which the caller must close. */
    public Scan postings(Range range) {
        return lists.scan(range);
    }

    /** Deletes all entries, in a time that does not depend on their number. */
    public void clear() {
        records.deleteRange(Range.all());
        lists.deleteRange(Range.all());
    }

    void put(Totals totals) {
        records.put(TOTALS, totals.encode());
    }

    void put(Failure failure) {
        records.put(FAILURE, Document.encodeHeads(List.of(failure.key(), failure.reason())));
    }

    void putNumber(byte[] name, long number) {
        lists.put(nameKey(name), Bytes.ofLong(number));
    }

    void put(long number, byte[] name, List<Document.Slot> slots) {
        records.put(key(DOCUMENT, number), Document.encode(name, slots));
    }

    /** Returns the entry that describes a field's {@link Codes}, or null. */
    byte @Nullable [] center(Field field) {
        return records.getShared(key(CENTER, field.number()));
    }

    void putCenter(Field field, byte[] value) {
        records.put(key(CENTER, field.number()), value);
    }

    void deleteNumber(byte[] name) {
        lists.delete(nameKey(name));
    }

    void delete(byte[] name, long number) {
        deleteNumber(name);
        records.delete(key(DOCUMENT, number));
    }

    void putPosting(String head, long number, byte[] value) {
        lists.put(key(head, number), value);
    }

    void deletePosting(String head, long number) {
        lists.delete(key(head, number));
    }

    public List<String> textHeads(long number, Field field) {
        byte[] stored = records.get(textKey(number, field));
        return stored == null ? List.of() : Document.readHeads(ByteBuffer.wrap(stored));
    }

    void setTextHeads(long number, Field field, Collection<String> heads) {
        if (heads.isEmpty()) {
            records.delete(textKey(number, field));
        } else {
            records.put(textKey(number, field), Document.encodeHeads(heads));
        }
    }

    private static byte[] textKey(long number, Field field) {
        return Bytes.concat(key(TEXT_HEADS, number), Varints.encode(field.number()));
    }

    private static byte[] nameKey(byte[] name) {
        return Bytes.concat(NAMES, Names.stored(name));
    }
}
