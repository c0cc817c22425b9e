package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The payloads of {@code DUMP} and {@code FUNCTION DUMP}: records, a version and a checksum. The
 * readers expect an {@linkplain #isIntact intact} payload, and throw {@link RdbException}. Before
 * they allocate a string, they pass its size to the {@code guard} callback, which can throw to
 * enforce a memory limit.
 */
public final class Payloads {
    private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

    /**
     * The highest accepted RDB version. It includes future versions, because a new version adds
     * types without changing existing ones.
     */
    private static final int VERSION_MAX = 255;

    private Payloads() {}

    /** Returns whether the version and the checksum are valid. */
    public static boolean isIntact(MemorySegment payload) {
        if (payload.byteSize() < FOOTER_BYTES) {
            return false;
        }
        RdbInput footer = footer(payload);
        return footer.unsigned(Short.BYTES) <= VERSION_MAX
                && footer.signed(Long.BYTES)
                        == Crc64.of(payload.asSlice(0, payload.byteSize() - Long.BYTES), _ -> {});
    }

    /** Reads the payload of {@code DUMP}. */
    public static RdbValue value(MemorySegment payload, LongConsumer guard) {
        RdbInput input = body(payload, guard);
        int code = input.next();
        ValueReader.checkType(code, (int) footer(payload).unsigned(Short.BYTES));
        RdbValue value = ValueReader.read(input, code);
        require(input.remaining() == 0, "data follows the value");
        return value;
    }

    /** Reads the payload of {@code FUNCTION DUMP}, and visits the code of each library. */
    public static void libraries(
            MemorySegment payload, LongConsumer guard, Consumer<byte[]> visitor) {
        for (RdbInput input = body(payload, guard); input.remaining() > 0; ) {
            require(input.next() == Codes.LIBRARY, "given type is not a function");
            visitor.accept(input.string());
        }
    }

    /** Returns the payload of {@code FUNCTION DUMP} for the code of some libraries. */
    public static byte[] ofLibraries(Iterable<byte[]> libraries) {
        var bytes = new ByteArrayOutputStream();
        var out = new PayloadWriter(bytes::writeBytes);
        for (byte[] code : libraries) {
            out.begin(Codes.LIBRARY, Codes.REDIS_7_0);
            out.string(code);
        }
        out.finish();
        return bytes.toByteArray();
    }

    private static RdbInput body(MemorySegment payload, LongConsumer guard) {
        return new RdbInput(payload, guard).slice(payload.byteSize() - FOOTER_BYTES);
    }

    private static RdbInput footer(MemorySegment payload) {
        return new RdbInput(payload.asSlice(payload.byteSize() - FOOTER_BYTES), _ -> {});
    }
}
