package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** Writes the little-endian fields of a head or of a backup's metadata, and reads their lists. */
final class Body {
    private byte[] written;
    private ByteBuffer out;

    /** Starts after a header, which stays empty. */
    Body(int headerBytes) {
        written = new byte[headerBytes];
        out = reader(written, headerBytes);
    }

    Body putShort(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    Body putInt(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    Body putLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    Body put(byte[] bytes) {
        room(bytes.length).put(bytes);
        return this;
    }

    Body put(UUID id) {
        return putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    Body put(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return putInt(bytes.length).put(bytes);
    }

    /** Writes the number of items, and then each item. */
    <T> void putAll(Collection<T> items, Consumer<T> writer) {
        putInt(items.size());
        items.forEach(writer);
    }

    byte[] toBytes() {
        return Arrays.copyOf(written, out.position());
    }

    private ByteBuffer room(int bytes) {
        if (out.remaining() < bytes) {
            written = Arrays.copyOf(written, 2 * written.length + bytes);
            out = reader(written, out.position());
        }
        return out;
    }

    static ByteBuffer reader(byte[] bytes, int from) {
        return ByteBuffer.wrap(bytes).position(from).order(ByteOrder.LITTLE_ENDIAN);
    }

    static UUID id(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    static String text(ByteBuffer in) {
        byte[] bytes = new byte[Objects.checkIndex(in.getInt(), in.remaining() + 1)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static <T> List<T> list(int count, Supplier<T> reader) {
        List<T> items = new ArrayList<>();
        while (items.size() < count) {
            items.add(reader.get());
        }
        return items;
    }

    static int checksum(byte[] bytes, int headerBytes) {
        CRC32C crc = new CRC32C();
        crc.update(reader(bytes, headerBytes));
        return (int) crc.getValue();
    }

    /**
     * Verifies the checksum of a file's body, and decodes it. Any failure is reported as
     * corruption.
     */
    static <T> T decode(
            String name, byte[] bytes, int headerBytes, int checksum, Supplier<T> reader) {
        if (checksum != checksum(bytes, headerBytes)) {
            throw new LogKVException.Corruption(name, headerBytes, "checksum mismatch in the body");
        }
        return decode(name, headerBytes, "the body", reader);
    }

    static <T> T decode(String name, int offset, String what, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            throw new LogKVException.Corruption(
                    name, offset, what + " is malformed: " + e.getMessage());
        }
    }
}
