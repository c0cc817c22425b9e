package dev.logkv.engine.typed;

import dev.logkv.KeyCodec;
import dev.logkv.TupleCodec;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the bounds of ranges of keys. A bound compares times with an offset or a zone by their
 * instants. Stored keys sort by the zone too, so its bytes end before its first zone. Thread-safe.
 */
public final class KeyOrder<T> {

    /**
     * A bound.
     *
     * @param bytes its encoding, up to its first zone
     * @param hasZone whether the bytes end at a zone, and so are a prefix of the keys at the bound
     * @param inexact null unless parts follow that zone. Keys that start with the bytes must then
     *     be {@linkplain #compare compared} with it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Bound(byte[] bytes, boolean hasZone, byte @Nullable [] inexact) {}

    private final KeyCodec<T> codec;
    private final Schema schema;

    /** Two codecs whose encodings differ at each zone, and nowhere else; none without zones. */
    private final List<KeyCodec<T>> masks;

    public KeyOrder(KeyCodec<T> codec) {
        this.codec = codec;
        this.schema = Schemas.of(codec);
        this.masks =
                leaves(schema).anyMatch(KeyOrder::isZoned)
                        ? List.of(masked(codec, (byte) 2), masked(codec, (byte) 3))
                        : List.of();
    }

    /** Returns the schema of the keys. */
    public Schema schema() {
        return schema;
    }

    /** Returns the bound at a key. */
    public Bound atKey(T key) {
        return bound(Integer.MAX_VALUE, each -> each.encode(key));
    }

    /** Returns the bound at the leading components of a composite key. */
    public Bound atPrefix(@Nullable Object... components) {
        return bound(components.length, each -> prefix(each, components));
    }

    private Bound bound(int components, Function<KeyCodec<T>, byte[]> encoder) {
        byte[] exact = encoder.apply(codec);
        byte[] masked = masks.isEmpty() ? exact : encoder.apply(masks.getFirst());
        int zoneAt = masks.isEmpty() ? -1 : Arrays.mismatch(masked, encoder.apply(masks.getLast()));
        if (zoneAt < 0) {
            return new Bound(exact, false, null);
        }
        long fromZone =
                parts().limit(components)
                        .flatMap(KeyOrder::leaves)
                        .dropWhile(leaf -> !isZoned(leaf))
                        .count();
        return new Bound(Arrays.copyOf(masked, zoneAt), true, fromZone > 1 ? masked : null);
    }

    /** Compares a stored key with {@link Bound#inexact}. It is 0 if it has all its components. */
    public int compare(byte[] key, byte[] inexact) {
        byte[] masked = masks.getFirst().encode(codec.decode(key));
        int length = Math.min(masked.length, inexact.length);
        return Arrays.compareUnsigned(masked, 0, length, inexact, 0, inexact.length);
    }

    /**
     * Refuses a lower bound above the upper one if they differ in a reversed part, because such a
     * range is a period with its ends in the wrong places.
     */
    public void checkRange(Bound lower, Bound upper) {
        int at = Arrays.mismatch(lower.bytes, upper.bytes);
        if (at >= 0
                && at < Math.min(lower.bytes.length, upper.bytes.length)
                && Byte.compareUnsigned(lower.bytes[at], upper.bytes[at]) > 0
                && isReversedAt(codec, lower.bytes, at)) {
            throw new IllegalArgumentException(
                    "the range is empty, because its start sorts after its end in the order %s; for a reversed part, start at the greater value"
                            .formatted(schema.plain()));
        }
    }

    /** Returns whether a byte of a key belongs to a part in descending order. */
    private static boolean isReversedAt(KeyCodec<?> codec, byte[] key, int offset) {
        if (codec instanceof MappedCodec<?, ?> mapped) {
            return isReversedAt(mapped.stored(), key, offset);
        }
        if (codec instanceof KeyTuple<?> tuple) {
            int end = 0;
            for (KeyCodec<?> part : tuple.parts()) {
                end = KeyPart.end(part, key, end);
                if (offset < end) {
                    return Schemas.of(part).hasReversedPart();
                }
            }
        }
        return Schemas.of(codec).hasReversedPart();
    }

    /** Returns the bytes that exactly the keys with these leading components start with. */
    public byte[] prefix(@Nullable Object... components) {
        return prefix(codec, components);
    }

    private static byte[] prefix(KeyCodec<?> codec, @Nullable Object[] components) {
        if (codec instanceof TupleCodec<?> tuple) {
            return tuple.prefix(components);
        }
        throw new IllegalArgumentException("only composite keys have components");
    }

    /** Like {@link #prefix}, but the last component is only the start of a text. */
    @SuppressWarnings("unchecked") // the codec rejects a value of the wrong type
    public byte[] startOfText(@Nullable Object... components) {
        int last = components.length - 1;
        List<Schema> leaves =
                parts().skip(Math.max(0, last)).limit(1).flatMap(KeyOrder::leaves).toList();
        // A mapped text is refused, since the mapping may not keep the start.
        if (last < 0
                || !(components[last] instanceof String start)
                || leaves.size() != 1
                || !leaves.getFirst().labeled("").equals(Schema.of("string"))) {
            throw new IllegalArgumentException(
                    "startsWith needs a String as its last component, for a key part with a plain (not mapped) string codec, but got %s for %s"
                            .formatted(Arrays.toString(components), schema.plain()));
        }
        Function<String, byte[]> continued =
                next -> {
                    @Nullable Object[] all = components.clone();
                    all[last] = start + next;
                    return codec instanceof TupleCodec<?> tuple
                            ? tuple.prefix(all)
                            : Types.encode(codec, (T) (start + next));
                };
        byte[] one = continued.apply("a");
        return Arrays.copyOf(one, Arrays.mismatch(one, continued.apply("b")));
    }

    private Stream<Schema> parts() {
        return codec instanceof TupleCodec<?> ? schema.parts().stream() : Stream.of(schema);
    }

    private static Stream<Schema> leaves(Schema schema) {
        return schema.parts().isEmpty()
                ? Stream.of(schema)
                : schema.parts().stream().flatMap(KeyOrder::leaves);
    }

    private static boolean isZoned(Schema leaf) {
        return leaf.kind().equals("offsetDateTime") || leaf.kind().equals("zonedDateTime");
    }

    /** Returns a codec that only encodes, and writes a filler in place of each zone. */
    private static <T> KeyCodec<T> masked(KeyCodec<T> codec, byte filler) {
        return switch (codec) {
            case KeyTuple<T> tuple -> tuple.withParts(part -> masked(part, filler));
            case ReversedCodec<T> reversed ->
                    new ReversedCodec<>(masked(reversed.reversed(), filler));
            case NullableCodec<T> nullable -> masked(nullable.present(), filler).nullable();
            case MappedCodec<?, T> mapped -> maskedWithin(mapped, filler);
            default -> isZoned(Schemas.of(codec)) ? new Mask<>(codec.fixedBytes(), filler) : codec;
        };
    }

    private static <S, T> KeyCodec<T> maskedWithin(MappedCodec<S, T> mapped, byte filler) {
        return mapped.over(masked(mapped.stored(), filler));
    }

    private record Mask<T>(int fixedBytes, byte filler) implements KeyCodec<T> {
        @Override
        public byte[] encode(T time) {
            byte[] point =
                    Scalars.INSTANT.encode(
                            time instanceof ZonedDateTime zoned
                                    ? zoned.toInstant()
                                    : ((OffsetDateTime) time).toInstant());
            byte[] all = Arrays.copyOf(point, point.length + Integer.BYTES);
            Arrays.fill(all, point.length, all.length, filler);
            return all;
        }

        @Override
        public T decode(byte[] bytes) {
            throw new UnsupportedOperationException("a masked zone cannot be decoded");
        }
    }
}
