package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import dev.logkv.TupleCodec;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and checks the bounds of range queries over typed keys. Thread-safe.
 *
 * <p>Usually a bound is just an encoded key or key prefix. {@code OffsetDateTime} and {@code
 * ZonedDateTime} are the exception. They are stored as an instant followed by a <em>zone</em> (the
 * offset or zone id), but a query must compare only the instant: 12:00+01:00 and 11:00Z are the
 * same bound. A bound's bytes are therefore cut off before the first zone. If the bound has more
 * components after that zone, the keys at that instant must be checked individually with {@link
 * #compare}.
 *
 * <p>To locate the zone inside nested, escaped or reversed parts, the bound is encoded twice with
 * its zones <em>masked</em>, that is, replaced by a filler byte. The two encodings use different
 * fillers, so they first differ where the first zone starts.
 */
public final class KeyOrder<T> {

    /**
     * An encoded lower or upper bound of a key range.
     *
     * @param bytes the encoded bound, cut off before its first time zone or offset, if it has any
     * @param hasZone whether {@code bytes} was cut off, and so is a prefix of the keys that equal
     *     the bound
     * @param inexact the whole bound with its zones masked, if components follow the first zone;
     *     otherwise null. If present, keys that start with {@code bytes} must be checked against it
     *     with {@link KeyOrder#compare}
     * @param isKey whether the bound was given as a whole key, and not as a prefix
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Bound(byte[] bytes, boolean hasZone, byte @Nullable [] inexact, boolean isKey) {}

    private static final Set<String> TIMES =
            Set.of("instant", "date", "dateTime", "yearMonth", "offsetDateTime", "zonedDateTime");

    /** The number of components of a bound that is given as a key. */
    private static final int WHOLE_KEY = Integer.MAX_VALUE;

    private final KeyCodec<T> codec;
    private final Schema schema;

    /**
     * Two variants of the codec that replace each time zone with different filler bytes. Empty if
     * the key type has no zones.
     */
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

    /** Encodes a complete key as a bound. */
    public Bound atKey(T key) {
        return bound(WHOLE_KEY, each -> each.encode(key));
    }

    /** Encodes the leading components of a composite key as a bound. */
    public Bound atPrefix(@Nullable Object... components) {
        return bound(components.length, each -> prefix(each, components));
    }

    /**
     * Builds a bound, and cuts it off before its first zone.
     *
     * @param components how many leading key components the bound covers
     * @param encoder encodes the bound with a given codec, either the real codec or a masked
     *     variant
     */
    private Bound bound(int components, Function<KeyCodec<T>, byte[]> encoder) {
        boolean isKey = components == WHOLE_KEY;
        byte[] exact = encoder.apply(codec);
        byte[] masked = masks.isEmpty() ? exact : encoder.apply(masks.getFirst());
        int zoneAt = masks.isEmpty() ? -1 : Arrays.mismatch(masked, encoder.apply(masks.getLast()));
        if (zoneAt < 0) {
            return new Bound(exact, false, null, isKey);
        }
        long fromZone =
                parts().limit(components)
                        .flatMap(KeyOrder::leaves)
                        .dropWhile(leaf -> !isZoned(leaf))
                        .count();
        return new Bound(Arrays.copyOf(masked, zoneAt), true, fromZone > 1 ? masked : null, isKey);
    }

    /**
     * Compares a stored key with a bound's {@link Bound#inexact} bytes, ignoring time zones.
     * Returns 0 if the key starts with all of the bound's components, a negative number if the key
     * sorts before the bound, and a positive number otherwise.
     */
    public int compare(byte[] key, byte[] inexact) {
        byte[] masked = masks.getFirst().encode(codec.decode(key));
        int length = Math.min(masked.length, inexact.length);
        return Arrays.compareUnsigned(masked, 0, length, inexact, 0, inexact.length);
    }

    /**
     * Rejects a range whose lower bound sorts after its upper bound, if the bounds first differ in
     * a descending key part. The caller has then probably given them in ascending order, such as
     * the earlier time first, and would silently get an empty result.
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

    /**
     * Returns whether the byte at an offset of a key belongs to a top-level part that is
     * descending, or that contains a descending part.
     */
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

    /**
     * Returns the leading components of a bound that name a group of keys, such as the symbol
     * before a time. These are all but the bound's last component, up to the first time. The result
     * is empty if there are none. A whole key that starts with a {@code long} and has no time names
     * no group, because that number may be a time or a position.
     */
    public byte[] groupOf(Bound bound) {
        KeyCodec<?> stored = codec;
        while (stored instanceof MappedCodec<?, ?> mapped) {
            stored = mapped.stored();
        }
        boolean isPosition =
                bound.isKey
                        && leaves(schema).limit(1).allMatch(leaf -> leaf.kind().equals("long"))
                        && !hasTime(schema);
        int end = 0;
        if (stored instanceof KeyTuple<?> tuple && bound.bytes.length > 0 && !isPosition) {
            for (KeyCodec<?> part : tuple.parts().subList(0, tuple.parts().size() - 1)) {
                boolean isTime = hasTime(Schemas.of(part));
                int next = isTime ? bound.bytes.length : KeyPart.end(part, bound.bytes, end);
                if (next >= bound.bytes.length && (isTime || !bound.hasZone)) {
                    break;
                }
                end = next;
            }
        }
        return Arrays.copyOf(bound.bytes, end);
    }

    /** Returns the byte prefix that selects exactly the keys with the given leading components. */
    public byte[] prefix(@Nullable Object... components) {
        return prefix(codec, components);
    }

    private static byte[] prefix(KeyCodec<?> codec, @Nullable Object[] components) {
        if (codec instanceof TupleCodec<?> tuple) {
            return tuple.prefix(components);
        }
        throw new IllegalArgumentException("only composite keys have components");
    }

    /**
     * Returns the byte prefix for a {@code startsWith} query. The last component is a string that
     * the key's component must start with; the components before it must match exactly.
     */
    @SuppressWarnings("unchecked") // the codec rejects a value of the wrong type
    public byte[] startOfText(@Nullable Object... components) {
        int last = components.length - 1;
        List<Schema> leaves =
                parts().skip(Math.max(0, last)).limit(1).flatMap(KeyOrder::leaves).toList();
        // Require a plain string codec: a mapping function may not preserve prefixes.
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
        // Encode two different continuations of the string. Their common prefix is the encoded
        // string without its terminator.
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

    private static boolean hasTime(Schema schema) {
        return leaves(schema).anyMatch(leaf -> TIMES.contains(leaf.kind()));
    }

    private static boolean isZoned(Schema leaf) {
        return leaf.kind().equals("offsetDateTime") || leaf.kind().equals("zonedDateTime");
    }

    /**
     * Returns an encode-only variant of a codec that writes filler bytes in place of each time zone
     * or offset.
     */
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

    /**
     * An encode-only codec that writes a time's instant, and four filler bytes instead of its zone.
     */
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
