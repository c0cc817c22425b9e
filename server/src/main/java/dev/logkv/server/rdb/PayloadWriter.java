package dev.logkv.server.rdb;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the payload of {@code DUMP}, without compression. It declares the oldest version that has
 * the value's encoding, because Redis refuses a version that is newer than its own.
 */
public final class PayloadWriter {
    private final Consumer<byte[]> out;
    private final RdbServer server;
    private int version = Codes.REDIS_7_0;
    private long checksum;

    /** In a file, the key's name, which follows the type of the next value. */
    private byte @Nullable [] keyName;

    /** The record type of the current value. */
    private int type;

    private long earliestDeadline;

    /** Creates a writer that passes the payload on in parts. */
    public PayloadWriter(Consumer<byte[]> out) {
        this(out, RdbServer.UNKNOWN);
    }

    PayloadWriter(Consumer<byte[]> out, RdbServer server) {
        this.out = out;
        this.server = server;
    }

    /**
     * Starts a value. A string continues with {@link #raw} parts, a list or set with {@link
     * #string}, a sorted set with {@link #scored} and a hash with {@link #field}.
     *
     * @param size the length of a string, or the number of elements
     */
    public void begin(RdbElements.Shape shape, long size) {
        int code =
                switch (shape) {
                    case STRING -> Codes.STRING;
                    case LIST -> Codes.LIST;
                    case SET -> Codes.SET;
                    case ZSET -> Codes.ZSET;
                    case HASH -> Codes.HASH;
                };
        begin(code, Codes.REDIS_5_0);
        length(size);
    }

    void begin(int code, int sinceVersion) {
        version = sinceVersion;
        fixed(code, 1);
        type = code;
        byte[] name = keyName;
        if (name != null) {
            keyName = null;
            string(name);
        }
    }

    /**
     * Starts a hash with expiring fields.
     *
     * @param earliest the earliest expiry time of any field
     */
    public void beginExpiringHash(long size, long earliest) {
        earliestDeadline = Math.min(earliest, RdbElements.FIELD_DEADLINE_MAX);
        if (server.formatVersion() >= Codes.VALKEY_9_0) {
            begin(Codes.VALKEY_HASH_DEADLINES, Codes.VALKEY_9_0);
        } else {
            begin(Codes.HASH_DEADLINES, Codes.REDIS_7_4);
            fixed(earliestDeadline, Long.BYTES);
        }
        length(size);
    }

    /** Starts a JSON document, which continues with {@link #raw} parts and {@link #endDocument}. */
    public void beginDocument(long textBytes) {
        begin(Codes.MODULE, Codes.REDIS_5_0);
        length(RdbDocument.MODULE_ID | RdbDocument.TEXT);
        length(Codes.FIELD_STRING);
        length(textBytes);
    }

    public void endDocument() {
        length(Codes.FIELDS_END);
    }

    public void raw(byte[] bytes) {
        checksum = Crc64.update(checksum, bytes);
        out.accept(bytes);
    }

    public void string(byte[] bytes) {
        length(bytes.length);
        raw(bytes);
    }

    public void scored(byte[] member, double score) {
        string(member);
        fixed(Double.doubleToLongBits(score), Long.BYTES);
    }

    /** Writes a field, whose deadline may be {@link RdbValue#NO_DEADLINE}. */
    public void field(byte[] name, byte[] value, long deadline) {
        if (type == Codes.HASH_DEADLINES) {
            length(
                    deadline == RdbValue.NO_DEADLINE
                            ? 0
                            : Math.min(deadline, RdbElements.FIELD_DEADLINE_MAX)
                                    - earliestDeadline
                                    + 1);
        }
        string(name);
        string(value);
        if (type == Codes.VALKEY_HASH_DEADLINES) {
            fixed(deadline == RdbValue.NO_DEADLINE ? -1 : deadline, Long.BYTES);
        }
    }

    /** Writes the version and the checksum. */
    public void finish() {
        fixed(version, Short.BYTES);
        checksum();
    }

    void length(long value) {
        if (value >>> 6 == 0) {
            fixed(value, 1);
        } else if (value >>> 14 == 0) {
            raw(new byte[] {(byte) (RdbInput.LENGTH_14 | value >>> 8), (byte) value});
        } else if (value >>> 32 == 0) {
            fixed(RdbInput.LENGTH_32, 1);
            fixed(Integer.reverseBytes((int) value), Integer.BYTES);
        } else {
            fixed(RdbInput.LENGTH_64, 1);
            fixed(Long.reverseBytes(value), Long.BYTES);
        }
    }

    void fixed(long value, int bytes) {
        raw(littleEndian(value, bytes));
    }

    static byte[] littleEndian(long value, int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) (value >>> (8 * i));
        }
        return bytes;
    }

    ListpackWriter newListpack() {
        return new ListpackWriter(server.hasShortTrailers());
    }

    void nameNextValue(byte[] name) {
        keyName = name;
    }

    void checksum() {
        fixed(checksum, Long.BYTES);
    }
}
