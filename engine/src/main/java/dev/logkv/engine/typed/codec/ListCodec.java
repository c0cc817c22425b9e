package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The value codec for lists: one {@link Frame} per element. */
public final class ListCodec implements Codec<List<@Nullable Object>> {

    private final Frame element;

    ListCodec(Frame element) {
        this.element = element;
    }

    /** Returns a codec for lists with the given element codec. */
    @SuppressWarnings("unchecked") // decoded elements have the element codec's type
    public static <T> Codec<List<T>> of(Codec<T> elements) {
        return (Codec<List<T>>) (Codec<?>) new ListCodec(Frame.of(elements, false));
    }

    Frame element() {
        return element;
    }

    @Override
    public byte[] encode(List<@Nullable Object> value) {
        var target = new ByteArrayOutputStream();
        for (Object each : value) {
            element.write(each, target);
        }
        return target.toByteArray();
    }

    @Override
    public List<@Nullable Object> decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        var value = new ArrayList<@Nullable Object>();
        while (source.hasRemaining()) {
            value.add(element.read(source));
        }
        return Collections.unmodifiableList(value);
    }
}
