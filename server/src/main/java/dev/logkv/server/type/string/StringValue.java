package dev.logkv.server.type.string;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Bytes;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/**
 * A string. A short string is stored inline, in its key's entry. A longer string is divided into
 * pages, so that appending, setting a bit or changing the deadline does not rewrite it. Missing
 * pages, and the missing end of a short page, read as zeros.
 */
public final class StringValue {

    /** The maximum length of a string, as in Redis. */
    public static final int BYTES_MAX = 512 << 20;

    public static final int PAGE_BYTES = Elements.PAGE_BYTES;

    /** The length of a {@link #digest}. */
    static final int DIGEST_CHARS = 16;

    private final Item item;

    /** Wraps a key that is a string or absent. An absent one reads as empty. */
    public StringValue(Item item) {
        this.item = item;
    }

    /** Replaces a key's value of any type, and removes its deadline. The caller saves the key. */
    static void set(Item item, byte[] value) {
        set(item, Type.STRING, value);
    }

    /** Like {@link #set(Item, byte[])}, for any type that is stored as a string is. */
    public static void set(Item item, Type type, byte[] value) {
        item.reset(type);
        item.setSize(value.length);
        if (value.length <= PAGE_BYTES) {
            item.setBody(value);
            return;
        }
        for (int from = 0; from < value.length; from += PAGE_BYTES) {
            byte[] page =
                    Arrays.copyOfRange(value, from, Math.min(value.length, from + PAGE_BYTES));
            item.elements().put(Elements.pageKey(from / PAGE_BYTES), page);
        }
    }

    /** Replaces the value like {@link #set}, but keeps the deadline. */
    public static void update(Item item, byte[] value) {
        long deadline = item.deadline();
        set(item, value);
        item.setDeadline(deadline);
    }

    public int length() {
        return (int) item.size();
    }

    /** Returns the whole string, which the caller must not modify. */
    public byte[] bytes() {
        return item.isInline() ? item.body() : read(0, length());
    }

    /** Returns a copy of a part of the string. */
    public byte[] read(int from, int count) {
        byte[] target = new byte[count];
        read(from, count, target, 0);
        return target;
    }

    /** Copies a part of the string into an array. */
    public void read(int from, int count, byte[] target, int offset) {
        for (int done = 0; done < count; ) {
            int start = (from + done) % PAGE_BYTES;
            int part = Math.min(count - done, PAGE_BYTES - start);
            int stored = copyPage((from + done) / PAGE_BYTES, start, part, target, offset + done);
            Arrays.fill(target, offset + done + stored, offset + done + part, (byte) 0);
            done += part;
        }
    }

    /** Copies the stored bytes of a part of a page, and returns their number. */
    private int copyPage(int index, int start, int count, byte[] target, int offset) {
        if (!item.isInline()) {
            return item.elements().copy(Elements.pageKey(index), start, count, target, offset);
        }
        byte[] page = page(index);
        int stored = Math.clamp(page.length - start, 0, count);
        System.arraycopy(page, Math.min(start, page.length), target, offset, stored);
        return stored;
    }

    /** Overwrites a part of the string, which is created or extended. The caller saves the key. */
    public void write(long from, byte[] bytes) {
        if (from > BYTES_MAX - bytes.length) {
            throw new CommandException(
                    "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
        if (!item.exists()) {
            item.reset(Type.STRING);
        }
        int end = (int) from + bytes.length;
        if (item.isInline() && end > PAGE_BYTES) {
            item.elements().put(Elements.pageKey(0), item.body());
            item.setBody(Bytes.EMPTY);
        }
        for (int done = 0; done < bytes.length; ) {
            int index = ((int) from + done) / PAGE_BYTES;
            int start = ((int) from + done) % PAGE_BYTES;
            int part = Math.min(bytes.length - done, PAGE_BYTES - start);
            byte[] old = part == PAGE_BYTES ? Bytes.EMPTY : page(index);
            byte[] page = Arrays.copyOf(old, Math.max(old.length, start + part));
            System.arraycopy(bytes, done, page, start, part);
            setPage(index, page);
            done += part;
        }
        item.setSize(Math.max(item.size(), end));
    }

    /** Returns whether the string equals {@code bytes}. */
    boolean matches(byte[] bytes) {
        boolean equal = length() == bytes.length;
        for (int from = 0; equal && from < bytes.length; from += PAGE_BYTES) {
            int count = Math.min(bytes.length - from, PAGE_BYTES);
            equal = Arrays.equals(read(from, count), 0, count, bytes, from, from + count);
        }
        return equal;
    }

    /** Returns the string's 64-bit XXH3 hash in hexadecimal, reading one page at a time. */
    String digest() {
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        byte[] page = new byte[Math.min(length(), PAGE_BYTES)];
        for (int from = 0; from < length(); from += PAGE_BYTES) {
            int count = Math.min(length() - from, PAGE_BYTES);
            read(from, count, page, 0);
            hash.putBytes(page, 0, count);
        }
        return HexFormat.of().toHexDigits(hash.getAsLong());
    }

    /**
     * Pads the string with zeros to a length, and returns whether it was shorter. The caller saves
     * the key.
     */
    boolean extend(long length) {
        boolean shorter = length() < length;
        if (shorter) {
            write(length - 1, new byte[1]);
        }
        return shorter;
    }

    /**
     * Returns a page's stored bytes, which the caller must not modify. If the array is shorter than
     * a page, the remaining bytes are zeros.
     */
    byte[] page(int index) {
        if (item.isInline()) {
            return index == 0 ? item.body() : Bytes.EMPTY;
        }
        return Objects.requireNonNullElse(
                item.elements().get(Elements.pageKey(index)), Bytes.EMPTY);
    }

    private void setPage(int index, byte[] page) {
        if (item.isInline()) {
            item.setBody(page);
        } else {
            item.elements().put(Elements.pageKey(index), page);
        }
    }
}
