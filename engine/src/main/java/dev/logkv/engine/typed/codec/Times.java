package dev.logkv.engine.typed.codec;

import static java.time.temporal.ChronoField.PROLEPTIC_MONTH;

import dev.logkv.KeyCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The order-preserving codecs for dates, times and durations. The encodings are stored on disk and
 * must never change.
 */
public final class Times {

    /**
     * The encoded length of a point in time or a duration: seconds as a long, then nanoseconds as
     * an int.
     */
    private static final int POINT_BYTES = Long.BYTES + Integer.BYTES;

    public static final KeyCodec<LocalDate> DATE =
            fixed(
                    "a date",
                    Long.BYTES,
                    (target, value) -> target.putLong(value.toEpochDay() ^ Long.MIN_VALUE),
                    source -> LocalDate.ofEpochDay(signed(source)));

    public static final KeyCodec<LocalTime> TIME =
            fixed(
                    "a time of day",
                    Long.BYTES,
                    (target, value) -> target.putLong(value.toNanoOfDay()),
                    source -> LocalTime.ofNanoOfDay(source.getLong()));

    // Error Prone expects getSecond() beside getNano(), but toEpochSecond() supplies the seconds.
    @SuppressWarnings("JavaLocalDateTimeGetNano")
    public static final KeyCodec<LocalDateTime> DATE_TIME =
            fixed(
                    "a date and time",
                    POINT_BYTES,
                    (target, value) ->
                            point(target, value.toEpochSecond(ZoneOffset.UTC), value.getNano()),
                    source ->
                            LocalDateTime.ofEpochSecond(
                                    signed(source), nanos(source), ZoneOffset.UTC));

    public static final KeyCodec<OffsetDateTime> OFFSET_DATE_TIME =
            fixed(
                    "a date and time with an offset",
                    POINT_BYTES + Integer.BYTES,
                    (target, value) ->
                            point(target, value.toEpochSecond(), value.getNano())
                                    .putInt(
                                            value.getOffset().getTotalSeconds()
                                                    ^ Integer.MIN_VALUE),
                    Times::readOffsetDateTime);

    // getSeconds() is intended: together with getNano(), it gives the whole duration.
    @SuppressWarnings("JavaDurationGetSecondsToToSeconds")
    public static final KeyCodec<Duration> DURATION =
            fixed(
                    "a duration",
                    POINT_BYTES,
                    (target, value) -> point(target, value.getSeconds(), value.getNano()),
                    source -> Duration.ofSeconds(signed(source), nanos(source)));

    public static final KeyCodec<YearMonth> YEAR_MONTH =
            fixed(
                    "a year and month",
                    Long.BYTES,
                    (target, value) ->
                            target.putLong(value.getLong(PROLEPTIC_MONTH) ^ Long.MIN_VALUE),
                    source -> YearMonth.of(0, 1).with(PROLEPTIC_MONTH, signed(source)));

    /**
     * The codec for zoned times, which stores the instant and then the zone id. The offset is not
     * stored, because a change of the time zone rules could invalidate it.
     */
    public static final KeyCodec<ZonedDateTime> ZONED_DATE_TIME =
            new KeyCodec<>() {
                @Override
                public byte[] encode(ZonedDateTime value) {
                    byte[] zone = TextCodec.ZONE.encode(value.getZone());
                    ByteBuffer target = ByteBuffer.allocate(POINT_BYTES + zone.length);
                    return point(target, value.toEpochSecond(), value.getNano()).put(zone).array();
                }

                @Override
                public ZonedDateTime decode(byte[] bytes) {
                    try {
                        ByteBuffer source = ByteBuffer.wrap(bytes);
                        Instant instant = Instant.ofEpochSecond(signed(source), nanos(source));
                        byte[] zone = Arrays.copyOfRange(bytes, POINT_BYTES, bytes.length);
                        return instant.atZone(TextCodec.ZONE.decode(zone));
                    } catch (DateTimeException | BufferUnderflowException e) {
                        throw Malformed.at("a date and time with a zone", e);
                    }
                }
            };

    private Times() {}

    /**
     * Returns a fixed-length codec that reports an out-of-range date or time as malformed bytes.
     */
    private static <T> KeyCodec<T> fixed(
            String name, int bytes, BiConsumer<ByteBuffer, T> write, Function<ByteBuffer, T> read) {
        return new FixedCodec<>(
                name,
                bytes,
                write,
                source -> {
                    try {
                        return read.apply(source);
                    } catch (DateTimeException e) {
                        IllegalArgumentException malformed =
                                Malformed.bytes(name + " within its range", source);
                        malformed.initCause(e);
                        throw malformed;
                    }
                });
    }

    private static ByteBuffer point(ByteBuffer target, long seconds, int nanos) {
        return target.putLong(seconds ^ Long.MIN_VALUE).putInt(nanos);
    }

    private static OffsetDateTime readOffsetDateTime(ByteBuffer source) {
        long seconds = signed(source);
        int nanos = nanos(source);
        ZoneOffset offset = ZoneOffset.ofTotalSeconds(source.getInt() ^ Integer.MIN_VALUE);
        return LocalDateTime.ofEpochSecond(seconds, nanos, offset).atOffset(offset);
    }

    /** Reads a long that was stored with its sign bit inverted. */
    private static long signed(ByteBuffer source) {
        return source.getLong() ^ Long.MIN_VALUE;
    }

    private static int nanos(ByteBuffer source) {
        return ChronoField.NANO_OF_SECOND.checkValidIntValue(source.getInt());
    }
}
