package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A codec for fixed-length keys, defined by a write and a read function. Numbers are big-endian.
 */
final class FixedCodec<T> implements KeyCodec<T> {

    private final String name;
    private final int length;
    private final BiConsumer<ByteBuffer, T> write;
    private final Function<ByteBuffer, T> read;

    FixedCodec(
            String name,
            int length,
            BiConsumer<ByteBuffer, T> write,
            Function<ByteBuffer, T> read) {
        this.name = name;
        this.length = length;
        this.write = write;
        this.read = read;
    }

    @Override
    public byte[] encode(T value) {
        byte[] bytes = new byte[length];
        write.accept(ByteBuffer.wrap(bytes), value);
        return bytes;
    }

    @Override
    public T decode(byte[] bytes) {
        if (bytes.length != length) {
            throw Malformed.bytes(name + " of " + length + " bytes", bytes);
        }
        return read.apply(ByteBuffer.wrap(bytes));
    }

    /** Decodes the next bytes of a buffer, without copying them. */
    T read(ByteBuffer source) {
        return read.apply(source);
    }

    @Override
    public int fixedBytes() {
        return length;
    }
}
