package dev.logkv.cluster.base;

import dev.logkv.LogKVException;
import dev.logkv.server.spi.NodeAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads what an {@link Encoder} has written. Trailing bytes are ignored, so that a later release
 * can append fields to a message. Not thread-safe.
 */
public final class Decoder {
    private final ByteBuffer buffer;

    /**
     * Reads and checks the format version in the first byte.
     *
     * @param subject a description of the bytes, for error messages
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the bytes
     */
    public Decoder(ByteBuffer buffer, String subject) {
        this.buffer = buffer;
        int version = getByte();
        if (version != Encoder.VERSION) {
            throw new LogKVException.UnsupportedFormat(subject, version, Encoder.VERSION);
        }
    }

    public Decoder(byte[] bytes, String subject) {
        this(ByteBuffer.wrap(bytes), subject);
    }

    /**
     * Returns whether bytes remain. Used before reading a field that earlier releases do not write.
     */
    public boolean hasMore() {
        return buffer.hasRemaining();
    }

    public int getByte() {
        return Byte.toUnsignedInt(buffer.get());
    }

    public boolean getBoolean() {
        return buffer.get() != 0;
    }

    public int getInt() {
        return buffer.getInt();
    }

    public long getLong() {
        return buffer.getLong();
    }

    public UUID getUuid() {
        return new UUID(getLong(), getLong());
    }

    public byte @Nullable [] getOptionalArray() {
        int length = getInt();
        if (length > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        buffer.get(bytes);
        return bytes;
    }

    public byte[] getArray() {
        return Objects.requireNonNull(getOptionalArray());
    }

    public String getString() {
        return new String(getArray(), StandardCharsets.UTF_8);
    }

    public NodeAddress getAddress() {
        return new NodeAddress(getString(), getInt(), getInt());
    }

    /** Reads a map: the number of entries, then each entry's string key and value. */
    public <T> Map<String, T> getMap(Supplier<T> reader) {
        return getAll(() -> Map.entry(getString(), reader.get())).stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public <T> List<T> getAll(Supplier<T> reader) {
        var elements = new ArrayList<T>();
        for (int count = getInt(); count > 0; count--) {
            elements.add(reader.get());
        }
        return Collections.unmodifiableList(elements);
    }
}
