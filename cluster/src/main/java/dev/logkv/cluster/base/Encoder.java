package dev.logkv.cluster.base;

import dev.logkv.server.spi.NodeAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the fields of an entry, a record or a message, big-endian. Not thread-safe. */
public final class Encoder {
    /** The version of the encoding, which is the first byte of everything that is encoded. */
    public static final int VERSION = 1;

    /** The newest format of a cluster that this release supports. */
    public static final int FORMAT = 5;

    /** The first format with search indexes. A cluster that has it moves on to {@link #FORMAT}. */
    public static final int SEARCH_FORMAT = 4;

    /** The format that a node reports if it reads tables of version 4. */
    public static final int TABLES_FORMAT = 4;

    /**
     * The format of a new or upgraded cluster. A JSON document or a search index raises it further.
     */
    public static final int DEFAULT_FORMAT = 2;

    private ByteBuffer buffer = ByteBuffer.allocate(256);

    public Encoder() {
        putByte(VERSION);
    }

    public Encoder putByte(int value) {
        room(1).put((byte) value);
        return this;
    }

    public Encoder putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    public Encoder putInt(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    public Encoder putLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    public Encoder putUuid(UUID value) {
        return putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
    }

    /** Writes a length, which is -1 for null, and the bytes. */
    public Encoder putArray(byte @Nullable [] value) {
        if (value == null) {
            return putInt(-1);
        }
        room(Integer.BYTES + value.length).putInt(value.length).put(value);
        return this;
    }

    public Encoder putString(String value) {
        return putArray(value.getBytes(StandardCharsets.UTF_8));
    }

    public Encoder putAddress(NodeAddress address) {
        return putString(address.host()).putInt(address.port()).putInt(address.raftPort());
    }

    /** Writes a count and the elements. */
    public <T> Encoder putAll(Collection<T> elements, Consumer<T> writer) {
        putInt(elements.size());
        elements.forEach(writer);
        return this;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer =
                    ByteBuffer.allocate(buffer.capacity() + Math.max(bytes, buffer.capacity()))
                            .put(buffer.flip());
        }
        return buffer;
    }
}
