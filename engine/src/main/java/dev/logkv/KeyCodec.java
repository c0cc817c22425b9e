package dev.logkv;

import dev.logkv.engine.typed.codec.KeyTuple;
import dev.logkv.engine.typed.codec.MappedCodec;
import dev.logkv.engine.typed.codec.NullableCodec;
import dev.logkv.engine.typed.codec.ReversedCodec;
import dev.logkv.engine.typed.codec.Scalars;
import dev.logkv.engine.typed.codec.TextCodec;
import dev.logkv.engine.typed.codec.Times;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * An order-preserving codec: encoded keys sort like the keys themselves, so scans return them in
 * that order. Each key has exactly one encoding, and {@link #decode} rejects all others. The
 * built-in codecs are immutable and thread-safe.
 *
 * <p>{@link #map} derives a codec for another type. Years, for example, sort like their numbers:
 *
 * <pre>{@code
 * KeyCodec<Year> years = KeyCodec.ofInt().map(Year::of, Year::getValue);
 * KeyCodec<Year> newestFirst = years.reversed();
 * }</pre>
 *
 * <p>For composite keys, use {@linkplain #ofRecord records} or {@linkplain #ofTuple lists}.
 *
 * @param <T> the key type; null keys are not permitted
 */
public interface KeyCodec<T> extends Codec<T> {

    /**
     * Returns the length of every encoded key in bytes, or 0 if the length varies. In a composite
     * key, a fixed-length part needs no terminator.
     */
    default int fixedBytes() {
        return 0;
    }

    /** Returns a comparator that orders keys as a store does: by their encoded bytes. */
    default Comparator<T> comparator() {
        return (one, other) -> Arrays.compareUnsigned(encode(one), encode(other));
    }

    /** Returns a codec for the reverse order. It uses a different encoding. */
    default KeyCodec<T> reversed() {
        return new ReversedCodec<>(this);
    }

    /**
     * Returns a codec for a part of a composite key that may be null. Null sorts first, or last if
     * the result is {@linkplain #reversed reversed}, and equals itself in a unique index. It uses a
     * different encoding.
     */
    default KeyCodec<T> nullable() {
        return new NullableCodec<>(this);
    }

    /**
     * Returns a codec for another type, whose keys are converted to this codec's type and sort
     * accordingly. Exceptions of the functions propagate to the caller.
     *
     * @param decode converts a key of this codec's type to the other type
     * @param encode the inverse of {@code decode}
     */
    default <U> KeyCodec<U> map(
            Function<? super T, ? extends U> decode, Function<? super U, ? extends T> encode) {
        return new MappedCodec<>(this, decode, encode);
    }

    /**
     * Returns the UTF-8 codec for strings. It sorts by code point, which differs from {@link
     * String#compareTo} when characters above U+FFFF are compared with those from U+E000 to U+FFFF.
     * It rejects unpaired surrogates.
     */
    static KeyCodec<String> ofString() {
        return Scalars.STRING;
    }

    /**
     * Returns the identity codec for byte arrays, which sort as in a store. It does not copy the
     * array.
     */
    static KeyCodec<byte[]> ofBytes() {
        return Scalars.BYTES;
    }

    /** Returns the codec for {@code byte} keys, in signed numeric order. */
    static KeyCodec<Byte> ofByte() {
        return Scalars.BYTE;
    }

    /** Returns the codec for {@code char} keys, in the order of their UTF-16 code units. */
    static KeyCodec<Character> ofChar() {
        return Scalars.CHAR;
    }

    /** Returns the codec for {@code short} keys, in signed numeric order. */
    static KeyCodec<Short> ofShort() {
        return Scalars.SHORT;
    }

    /** Returns the codec for {@code int} keys, in signed numeric order. */
    static KeyCodec<Integer> ofInt() {
        return Scalars.INT;
    }

    /** Returns the codec for {@code long} keys, in signed numeric order. */
    static KeyCodec<Long> ofLong() {
        return Scalars.LONG;
    }

    /**
     * Returns the codec for {@code double} keys, in the order of {@link Double#compare}: -0.0 sorts
     * before 0.0, and NaN sorts last. All NaN values are the same key.
     */
    static KeyCodec<Double> ofDouble() {
        return Scalars.DOUBLE;
    }

    /** Returns the codec for {@code float} keys, which sort as in {@link #ofDouble}. */
    static KeyCodec<Float> ofFloat() {
        return Scalars.FLOAT;
    }

    /** Returns the codec for {@code boolean} keys, with false before true. */
    static KeyCodec<Boolean> ofBoolean() {
        return Scalars.BOOLEAN;
    }

    /**
     * Returns the codec for instants, with nanosecond precision over the full range of {@link
     * Instant}.
     */
    static KeyCodec<Instant> ofInstant() {
        return Scalars.INSTANT;
    }

    /** Returns the codec for dates, in chronological order. */
    static KeyCodec<LocalDate> ofLocalDate() {
        return Times.DATE;
    }

    /** Returns the codec for times of day, in chronological order. */
    static KeyCodec<LocalTime> ofLocalTime() {
        return Times.TIME;
    }

    /** Returns the codec for dates with a time of day, in chronological order. */
    static KeyCodec<LocalDateTime> ofLocalDateTime() {
        return Times.DATE_TIME;
    }

    /**
     * Returns the codec for dates with a time and an offset, which sort by their instant and then
     * by their offset. The same instant with another offset is another key, but the bounds of a
     * {@link Query} compare only instants.
     */
    static KeyCodec<OffsetDateTime> ofOffsetDateTime() {
        return Times.OFFSET_DATE_TIME;
    }

    /**
     * Returns the codec for dates with a time and a zone, which sort as in {@link
     * #ofOffsetDateTime}. It stores the instant and the zone, so the local time follows a later
     * change of the zone's rules.
     */
    static KeyCodec<ZonedDateTime> ofZonedDateTime() {
        return Times.ZONED_DATE_TIME;
    }

    /** Returns the codec for months of a year, in chronological order. */
    static KeyCodec<YearMonth> ofYearMonth() {
        return Times.YEAR_MONTH;
    }

    /** Returns the codec for time zones, which sort by their ids. */
    static KeyCodec<ZoneId> ofZoneId() {
        return TextCodec.ZONE;
    }

    /** Returns the codec for currencies, which sort by their ISO 4217 codes. */
    static KeyCodec<Currency> ofCurrency() {
        return TextCodec.CURRENCY;
    }

    /**
     * Returns the codec for locales, which sort by their language tags. It rejects a locale that no
     * tag describes.
     */
    static KeyCodec<Locale> ofLocale() {
        return TextCodec.LOCALE;
    }

    /** Returns the codec for URIs, which sort and are distinguished by their text. */
    static KeyCodec<URI> ofUri() {
        return TextCodec.URIS;
    }

    /** Returns the codec for durations, in signed numeric order. */
    static KeyCodec<Duration> ofDuration() {
        return Times.DURATION;
    }

    /**
     * Returns the codec for UUIDs. They sort like their hexadecimal text, as in databases and as
     * version 7 UUIDs require. This differs from {@link UUID#compareTo}.
     */
    static KeyCodec<UUID> ofUuid() {
        return Scalars.UUIDS;
    }

    /** Returns the codec for integers of any size, in numeric order. */
    static KeyCodec<BigInteger> ofBigInteger() {
        return Scalars.BIG_INTEGER;
    }

    /**
     * Returns the codec for decimals, in numeric order. The scale is not stored: 2.50 and 2.5 are
     * the same key, which decodes as 2.5.
     */
    static KeyCodec<BigDecimal> ofBigDecimal() {
        return Scalars.DECIMAL_KEY;
    }

    /**
     * Returns a codec that stores and sorts enum constants by name. Constants can be added and
     * reordered without affecting stored keys, but not renamed.
     */
    static <E extends Enum<E>> KeyCodec<E> ofEnum(Class<E> type) {
        return Scalars.ofEnum(type);
    }

    /**
     * Returns a codec for composite keys that are lists with a fixed number of parts. Keys sort by
     * the first part, then by the second, and so on.
     *
     * @param parts the codecs of the parts, at least one
     */
    static TupleCodec<List<Object>> ofTuple(KeyCodec<?>... parts) {
        return KeyTuple.ofList(List.of(parts));
    }

    /**
     * Returns a codec for composite keys that are records. Keys sort by the first component, then
     * by the second, and so on. Components cannot be added later, and must not be null unless their
     * codec is {@link #nullable}.
     *
     * <pre>{@code
     * record Visit(String user, Instant at) {}
     *
     * TupleCodec<Visit> visits =
     *         KeyCodec.ofRecord(
     *                 MethodHandles.lookup(),
     *                 Visit.class,
     *                 KeyCodec.ofString(),
     *                 KeyCodec.ofInstant().reversed());
     * try (Cursor newestFirst = store.scan(Range.prefix(visits.prefix("ada")))) {
     *     while (newestFirst.next()) {
     *         Visit visit = visits.decode(newestFirst.key());
     *     }
     * }
     * }</pre>
     *
     * @param lookup the result of {@link MethodHandles#lookup()} in a class that can access the
     *     record
     * @param parts the codecs of all components in declaration order, or none to select built-in
     *     codecs by type
     * @throws IllegalArgumentException if a component has no codec, if the number of codecs is
     *     wrong, or if the lookup cannot access the record
     */
    static <T extends Record> TupleCodec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, KeyCodec<?>... parts) {
        return KeyTuple.ofRecord(lookup, type, List.of(parts));
    }

    /**
     * Returns a codec like {@link #ofRecord(MethodHandles.Lookup, Class, KeyCodec...)}, with custom
     * codecs by component name. All other components use built-in codecs.
     *
     * @throws IllegalArgumentException also if the record has no component with such a name
     */
    static <T extends Record> TupleCodec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<String, KeyCodec<?>> byComponent) {
        return KeyTuple.ofRecord(lookup, type, byComponent);
    }
}
