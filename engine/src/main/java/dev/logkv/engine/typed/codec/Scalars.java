package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The built-in codecs for scalar types. Keys are compared as unsigned bytes, so the key codecs
 * invert the sign bit of numbers. The encodings are stored on disk and must never change.
 */
public final class Scalars {

    public static final KeyCodec<String> STRING = new StringCodec();

    public static final KeyCodec<byte[]> BYTES = new BytesCodec();

    public static final KeyCodec<Byte> BYTE =
            new FixedCodec<>(
                    "a byte",
                    1,
                    (target, value) -> target.put((byte) (value ^ Byte.MIN_VALUE)),
                    source -> (byte) (source.get() ^ Byte.MIN_VALUE));

    public static final KeyCodec<Character> CHAR =
            new FixedCodec<>("a char", Character.BYTES, ByteBuffer::putChar, ByteBuffer::getChar);

    public static final KeyCodec<Short> SHORT =
            new FixedCodec<>(
                    "a short",
                    Short.BYTES,
                    (target, value) -> target.putShort((short) (value ^ Short.MIN_VALUE)),
                    source -> (short) (source.getShort() ^ Short.MIN_VALUE));

    public static final KeyCodec<Integer> INT =
            new FixedCodec<>(
                    "an int",
                    Integer.BYTES,
                    (target, value) -> target.putInt(value ^ Integer.MIN_VALUE),
                    source -> source.getInt() ^ Integer.MIN_VALUE);

    public static final KeyCodec<Long> LONG =
            new FixedCodec<>(
                    "a long",
                    Long.BYTES,
                    (target, value) -> target.putLong(value ^ Long.MIN_VALUE),
                    source -> source.getLong() ^ Long.MIN_VALUE);

    public static final KeyCodec<Float> FLOAT =
            new FixedCodec<>("a float", Float.BYTES, Scalars::writeFloat, Scalars::readFloat);

    public static final KeyCodec<Double> DOUBLE =
            new FixedCodec<>("a double", Double.BYTES, Scalars::writeDouble, Scalars::readDouble);

    public static final KeyCodec<Boolean> BOOLEAN =
            new FixedCodec<>(
                    "a boolean",
                    1,
                    (target, value) -> target.put((byte) (value ? 1 : 0)),
                    Scalars::readBoolean);

    public static final KeyCodec<Instant> INSTANT =
            new FixedCodec<>(
                    "an instant",
                    Long.BYTES + Integer.BYTES,
                    (target, value) ->
                            target.putLong(value.getEpochSecond() ^ Long.MIN_VALUE)
                                    .putInt(value.getNano()),
                    Scalars::readInstant);

    public static final KeyCodec<UUID> UUIDS =
            new FixedCodec<>(
                    "a UUID",
                    2 * Long.BYTES,
                    (target, value) ->
                            target.putLong(value.getMostSignificantBits())
                                    .putLong(value.getLeastSignificantBits()),
                    source -> new UUID(source.getLong(), source.getLong()));

    public static final KeyCodec<BigInteger> BIG_INTEGER = new BigIntegerCodec();

    /** The codec for decimals in keys, which preserves numeric order but not the scale. */
    public static final KeyCodec<BigDecimal> DECIMAL_KEY = new DecimalCodec();

    /** A plain big-endian long. Its sign bit is not inverted, so it does not preserve order. */
    public static final Codec<Long> COUNTER =
            new FunctionCodec<>(
                    value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
                    Scalars::readCounter);

    /**
     * The codec for decimals in values. It stores their text, which preserves the scale but not
     * numeric order.
     */
    static final Codec<BigDecimal> BIG_DECIMAL =
            new FunctionCodec<>(value -> STRING.encode(value.toString()), Scalars::readBigDecimal);

    private static final Map<Class<?>, KeyCodec<?>> BY_TYPE =
            Map.ofEntries(
                    Map.entry(String.class, STRING),
                    Map.entry(byte[].class, BYTES),
                    Map.entry(Short.class, SHORT),
                    Map.entry(Integer.class, INT),
                    Map.entry(Long.class, LONG),
                    Map.entry(Float.class, FLOAT),
                    Map.entry(Double.class, DOUBLE),
                    Map.entry(Boolean.class, BOOLEAN),
                    Map.entry(Instant.class, INSTANT),
                    Map.entry(UUID.class, UUIDS),
                    Map.entry(BigInteger.class, BIG_INTEGER),
                    Map.entry(BigDecimal.class, DECIMAL_KEY),
                    Map.entry(LocalDate.class, Times.DATE),
                    Map.entry(LocalTime.class, Times.TIME),
                    Map.entry(LocalDateTime.class, Times.DATE_TIME),
                    Map.entry(OffsetDateTime.class, Times.OFFSET_DATE_TIME),
                    Map.entry(Duration.class, Times.DURATION),
                    Map.entry(Byte.class, BYTE),
                    Map.entry(Character.class, CHAR),
                    Map.entry(YearMonth.class, Times.YEAR_MONTH),
                    Map.entry(ZonedDateTime.class, Times.ZONED_DATE_TIME),
                    Map.entry(ZoneId.class, TextCodec.ZONE),
                    Map.entry(Currency.class, TextCodec.CURRENCY),
                    Map.entry(Locale.class, TextCodec.LOCALE),
                    Map.entry(URI.class, TextCodec.URIS));

    private static final long NAN_BITS = Double.doubleToLongBits(Double.NaN);

    private static final int NANOS_MAX = 999_999_999;

    private Scalars() {}

    /** Returns a codec that stores enum constants by name. */
    public static <E extends Enum<E>> KeyCodec<E> ofEnum(Class<E> type) {
        return new MappedCodec<String, E>(
                STRING,
                name -> Enum.valueOf(type, name),
                Enum::name,
                Stream.of(type.getEnumConstants()).map(Enum::name).sorted().toList());
    }

    /** Returns the built-in codec for a non-primitive class, or null if it is not a scalar type. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // guarded by isEnum
    static @Nullable KeyCodec<?> ofType(Class<?> type) {
        return type.isEnum() ? ofEnum((Class) type) : BY_TYPE.get(type);
    }

    /**
     * Writes a double so that byte order matches numeric order. A positive number has its sign bit
     * inverted. A negative number has all bits inverted, so that larger magnitudes sort first.
     */
    private static void writeDouble(ByteBuffer target, double value) {
        long bits = Double.doubleToLongBits(value);
        target.putLong(bits ^ (bits >> 63 | Long.MIN_VALUE));
    }

    private static double readDouble(ByteBuffer source) {
        long stored = source.getLong();
        long bits = stored ^ (~stored >> 63 | Long.MIN_VALUE);
        double value = Double.longBitsToDouble(bits);
        if (Double.isNaN(value) && bits != NAN_BITS) {
            throw Malformed.bytes("a double (NaN must be FF F8 followed by zeros)", source);
        }
        return value;
    }

    private static void writeFloat(ByteBuffer target, float value) {
        int bits = Float.floatToIntBits(value);
        target.putInt(bits ^ (bits >> 31 | Integer.MIN_VALUE));
    }

    private static float readFloat(ByteBuffer source) {
        int stored = source.getInt();
        int bits = stored ^ (~stored >> 31 | Integer.MIN_VALUE);
        float value = Float.intBitsToFloat(bits);
        if (Float.floatToIntBits(value) != bits) {
            throw Malformed.bytes("a float (NaN must be FF C0 followed by zeros)", source);
        }
        return value;
    }

    private static boolean readBoolean(ByteBuffer source) {
        byte stored = source.get();
        if (stored != 0 && stored != 1) {
            throw Malformed.bytes("00 or 01 for a boolean", source);
        }
        return stored == 1;
    }

    private static Instant readInstant(ByteBuffer source) {
        long second = source.getLong() ^ Long.MIN_VALUE;
        int nano = source.getInt();
        if (second < Instant.MIN.getEpochSecond()
                || second > Instant.MAX.getEpochSecond()
                || nano < 0
                || nano > NANOS_MAX) {
            throw Malformed.bytes("an instant within the range of Instant", source);
        }
        return Instant.ofEpochSecond(second, nano);
    }

    private static BigDecimal readBigDecimal(byte[] bytes) {
        try {
            return new BigDecimal(STRING.decode(bytes));
        } catch (NumberFormatException e) {
            IllegalArgumentException malformed = Malformed.bytes("a decimal number as text", bytes);
            malformed.initCause(e);
            throw malformed;
        }
    }

    private static long readCounter(byte[] bytes) {
        if (bytes.length != Long.BYTES) {
            throw Malformed.bytes("a long of 8 bytes", bytes);
        }
        return ByteBuffer.wrap(bytes).getLong();
    }
}
