package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Schema} of a codec. */
public final class Schemas {

    /**
     * A built-in scalar type: its name in a schema, its codec, and a function that parses a value
     * from text.
     */
    record Scalar(String kind, Codec<?> codec, Function<String, ?> parser) {
        /** Returns a text that the parser accepts, for error messages. */
        String example() {
            return switch (kind) {
                case "bytes" -> "00ff";
                case "boolean" -> "true";
                case "float", "double", "decimal", "decimalKey" -> "1234.5";
                case "uuid" -> "123e4567-e89b-12d3-a456-426614174000";
                case "instant", "offsetDateTime", "zonedDateTime" -> "2026-03-01T14:30:00+01:00";
                case "dateTime" -> "2026-03-01T14:30:00";
                case "date" -> "2026-03-01";
                case "time" -> "14:30:00";
                case "yearMonth" -> "2026-03";
                case "duration" -> "PT1H30M";
                case "zone" -> "Europe/Berlin";
                case "currency" -> "EUR";
                case "locale" -> "en-US";
                case "uri" -> "https://example.com/a%20b";
                default -> "7";
            };
        }

        /** Formats a scalar value as text that its parser accepts. */
        static String text(Object value) {
            return value instanceof Locale locale ? locale.toLanguageTag() : value.toString();
        }
    }

    /** The built-in scalar types. Their kind names are stored on disk and must never change. */
    private static final List<Scalar> SCALARS =
            List.of(
                    new Scalar("string", Scalars.STRING, text -> text),
                    new Scalar("bytes", Scalars.BYTES, HexFormat.of()::parseHex),
                    new Scalar("boolean", Scalars.BOOLEAN, Schemas::parseBoolean),
                    new Scalar("short", Scalars.SHORT, Short::valueOf),
                    new Scalar("int", Scalars.INT, Integer::valueOf),
                    new Scalar("long", Scalars.LONG, Long::valueOf),
                    new Scalar("counter", Scalars.COUNTER, Long::valueOf),
                    new Scalar("float", Scalars.FLOAT, text -> Float.valueOf(withoutSuffix(text))),
                    new Scalar(
                            "double", Scalars.DOUBLE, text -> Double.valueOf(withoutSuffix(text))),
                    new Scalar("bigInteger", Scalars.BIG_INTEGER, BigInteger::new),
                    new Scalar("decimal", Scalars.BIG_DECIMAL, BigDecimal::new),
                    new Scalar("decimalKey", Scalars.DECIMAL_KEY, BigDecimal::new),
                    new Scalar("uuid", Scalars.UUIDS, UUID::fromString),
                    new Scalar("instant", Scalars.INSTANT, Instant::parse),
                    new Scalar("date", Times.DATE, LocalDate::parse),
                    new Scalar("time", Times.TIME, LocalTime::parse),
                    new Scalar("dateTime", Times.DATE_TIME, LocalDateTime::parse),
                    new Scalar("offsetDateTime", Times.OFFSET_DATE_TIME, OffsetDateTime::parse),
                    new Scalar("duration", Times.DURATION, Duration::parse),
                    new Scalar("byte", Scalars.BYTE, Byte::valueOf),
                    new Scalar("char", Scalars.CHAR, Schemas::parseChar),
                    new Scalar("yearMonth", Times.YEAR_MONTH, Schemas::parseYearMonth),
                    new Scalar("zonedDateTime", Times.ZONED_DATE_TIME, ZonedDateTime::parse),
                    new Scalar("zone", TextCodec.ZONE, TextCodec.ZONE::parse),
                    new Scalar("currency", TextCodec.CURRENCY, TextCodec.CURRENCY::parse),
                    new Scalar("locale", TextCodec.LOCALE, TextCodec.LOCALE::parse),
                    new Scalar("uri", TextCodec.URIS, TextCodec.URIS::parse));

    private static final Map<String, Scalar> BY_KIND =
            SCALARS.stream().collect(Collectors.toUnmodifiableMap(Scalar::kind, each -> each));

    /**
     * The codecs that contain the codec being described, innermost first. A codec that is already
     * in this list indicates a recursive type.
     */
    private final List<Codec<?>> enclosing = new ArrayList<>();

    /** Whether a built-in codec was seen that loses information: a decimal key, a set or a map. */
    private boolean mayConvert;

    private Schemas() {}

    /** Returns the schema of a codec. */
    public static Schema of(Codec<?> codec) {
        return new Schemas().describe(codec);
    }

    /**
     * Returns whether encoding and then decoding is known to reproduce every value exactly. That is
     * not so if the codec contains application code, which may round or normalize; a decimal key,
     * which loses its scale; or a set or map, which loses its iteration order.
     */
    public static boolean isLossless(Codec<?> codec) {
        var schemas = new Schemas();
        return !schemas.describe(codec).hasFunction() && !schemas.mayConvert;
    }

    /** Returns the built-in scalar type with the given kind name, or null if there is none. */
    static @Nullable Scalar scalar(String kind) {
        return BY_KIND.get(kind);
    }

    /** Refuses the suffix of a Java literal, which the JDK's parser ignores: 72F is no number. */
    private static String withoutSuffix(String number) {
        String text = number.trim();
        if (!text.isEmpty() && "dDfF".indexOf(text.charAt(text.length() - 1)) >= 0) {
            throw new NumberFormatException(number);
        }
        return text;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private Schema describe(Codec<?> codec) {
        mayConvert |=
                codec == Scalars.DECIMAL_KEY
                        || (codec instanceof CollectionCodec<?> collection
                                && !collection.kind().equals(Schema.LIST));
        if (codec instanceof MappedCodec<?, ?> mapped) {
            Schema stored = describe(mapped.stored());
            return mapped.constants().isEmpty()
                    ? stored.noted(Schema.MAPPED, "")
                    : stored.noted(Schema.ENUM, String.join("/", mapped.constants()));
        }
        for (int i = 0; i < enclosing.size(); i++) {
            if (enclosing.get(i) == codec) {
                return Schema.of(Schema.UP + (i + 1));
            }
        }
        enclosing.addFirst(codec);
        Schema schema =
                switch (codec) {
                    case ReversedCodec<?> reversed ->
                            Schema.of(Schema.REVERSED, describe(reversed.reversed()));
                    case NullableCodec<?> nullable ->
                            Schema.of(Schema.NULLABLE, describe(nullable.present()));
                    case KeyTuple<?> key -> composite(Schema.KEY, key.names(), frames(key.parts()));
                    case ListCodec list -> Schema.of(Schema.LIST, describe(list.element().codec()));
                    case CollectionCodec<?> collection ->
                            composite(collection.kind(), List.of(), collection.frames());
                    case RecordCodec<?> record ->
                            composite(Schema.RECORD, record.names(), record.frames());
                    case NamedRecordCodec<?> record -> named(record);
                    case SealedCodec<?> sealed ->
                            composite(
                                    Schema.SEALED,
                                    List.copyOf(sealed.alternatives().keySet()),
                                    frames(sealed.alternatives().values()));
                    default -> leaf(codec);
                };
        enclosing.removeFirst();
        return schema;
    }

    /**
     * Describes a named record: its components with their type tags, then its former and removed
     * names.
     */
    private Schema named(NamedRecordCodec<?> record) {
        Schema current = composite(Schema.NAMED, record.names(), record.frames());
        var parts = new ArrayList<Schema>();
        current.parts()
                .forEach(part -> parts.add(part.noted(Schema.TAG, record.tag(parts.size()))));
        record.formerNames()
                .forEach((former, name) ->
                        parts.add(
                                name.isEmpty()
                                        ? new Schema(former, Schema.REMOVED, List.of())
                                        : Schema.of(Schema.NOW, Schema.of(name)).labeled(former)));
        return new Schema("", Schema.NAMED, List.copyOf(parts));
    }

    private Schema composite(String kind, List<String> names, List<Frame> frames) {
        var parts = new ArrayList<Schema>();
        for (Frame frame : frames) {
            Schema part =
                    describe(frame.codec()).labeled(names.isEmpty() ? "" : names.get(parts.size()));
            parts.add(frame.isPrimitive() ? part.noted(Schema.REQUIRED, "") : part);
        }
        return new Schema("", kind, List.copyOf(parts));
    }

    private static List<Frame> frames(Collection<? extends Codec<?>> codecs) {
        return codecs.stream().map(codec -> Frame.of(codec, false)).toList();
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private static Schema leaf(Codec<?> codec) {
        for (Scalar scalar : SCALARS) {
            if (scalar.codec == codec) {
                return Schema.of(scalar.kind);
            }
        }
        int fixed = codec instanceof KeyCodec<?> key ? key.fixedBytes() : 0;
        return Schema.of(fixed == 0 ? Schema.CUSTOM : Schema.CUSTOM + fixed);
    }

    private static Boolean parseBoolean(String text) {
        if (!text.equalsIgnoreCase("true")
                && !text.equalsIgnoreCase("false")) { // spreadsheets write TRUE
            throw new IllegalArgumentException("must be true or false");
        }
        return text.equalsIgnoreCase("true");
    }

    private static Character parseChar(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException("must be one character");
        }
        return text.charAt(0);
    }

    /**
     * Parses the output of {@link YearMonth#toString}. For a year after 9999, that output lacks the
     * plus sign that {@link YearMonth#parse} requires.
     */
    private static YearMonth parseYearMonth(String text) {
        return YearMonth.parse(text.matches("[0-9]{5,}-.*") ? "+" + text : text);
    }
}
