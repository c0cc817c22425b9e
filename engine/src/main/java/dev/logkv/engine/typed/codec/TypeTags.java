package dev.logkv.engine.typed.codec;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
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
import java.util.Currency;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Type tags: the short strings that {@link NamedRecordCodec} stores with each component to detect a
 * changed type. For example, {@code I} is an int, and {@code [S} a list of strings. The tags are
 * stored on disk and must never change.
 */
final class TypeTags {

    private static final String LIST = "[";
    private static final String SET = "{";
    private static final String MAP = "<";
    private static final String SEALED = "V";
    private static final String GIVEN = ":";
    private static final Map<Class<?>, String> TAGS =
            Map.ofEntries(
                    Map.entry(Integer.class, "I"),
                    Map.entry(Long.class, "J"),
                    Map.entry(Double.class, "D"),
                    Map.entry(Boolean.class, "Z"),
                    Map.entry(String.class, "S"),
                    Map.entry(byte[].class, "B"),
                    Map.entry(Instant.class, "T"),
                    Map.entry(UUID.class, "U"),
                    Map.entry(BigInteger.class, "N"),
                    Map.entry(BigDecimal.class, "M"),
                    Map.entry(Short.class, "H"),
                    Map.entry(Float.class, "F"),
                    Map.entry(LocalDate.class, "d"),
                    Map.entry(LocalTime.class, "t"),
                    Map.entry(LocalDateTime.class, "l"),
                    Map.entry(OffsetDateTime.class, "o"),
                    Map.entry(Duration.class, "p"),
                    Map.entry(Byte.class, "b"),
                    Map.entry(Character.class, "C"),
                    Map.entry(YearMonth.class, "y"),
                    Map.entry(ZonedDateTime.class, "z"),
                    Map.entry(ZoneId.class, "i"),
                    Map.entry(Currency.class, "c"),
                    Map.entry(Locale.class, "L"),
                    Map.entry(URI.class, "u"),
                    Map.entry(Enum.class, "E"),
                    Map.entry(Record.class, "R"));

    private TypeTags() {}

    /** Returns the tag of a type, for which {@code codecs} must be able to resolve a codec. */
    static String of(Type type, ComponentCodecs codecs) {
        Class<?> raw = Types.rawWrapper(type);
        if (codecs.isGiven(raw)) {
            return ofGiven(type);
        }
        if (raw == Optional.class) {
            return of(Types.argument(type, 0), codecs);
        }
        if (raw == List.class) {
            return LIST + of(Types.argument(type, 0), codecs);
        }
        if (raw.isArray() && raw != byte[].class) {
            return LIST + of(raw.componentType(), codecs);
        }
        if (raw == Set.class || raw == EnumSet.class) {
            return SET + of(Types.argument(type, 0), codecs);
        }
        if (raw == Map.class) {
            return MAP
                    + of(Types.argument(type, 0), codecs)
                    + ","
                    + of(Types.argument(type, 1), codecs);
        }
        if (raw.isInterface()) {
            return SEALED;
        }
        return requireNonNull(TAGS.get(raw.isEnum() || raw.isRecord() ? raw.getSuperclass() : raw));
    }

    /**
     * Returns whether a component with the declared tag can read a value with the stored tag. The
     * tags must be equal, except that a stored int may be read as a long and a stored float as a
     * double, also inside collections.
     */
    static boolean reads(String declared, String stored) {
        String[] own = declared.split(",", -1);
        String[] other = stored.split(",", -1);
        for (int i = 0; i < Math.min(own.length, other.length); i++) {
            if (!own[i].equals(other[i]) && other[i].matches("[\\[{<]*[IF]")) {
                other[i] = other[i].replace('I', 'J').replace('F', 'D');
            }
        }
        return Arrays.equals(own, other);
    }

    /** Returns the tag of a type with a custom codec: a colon and the type's simple name. */
    static String ofGiven(Type type) {
        return GIVEN + simpleName(type);
    }

    private static String simpleName(Type type) {
        return switch (type) {
            case Class<?> plain -> Types.rawWrapper(plain).getSimpleName();
            case ParameterizedType generic ->
                    simpleName(generic.getRawType())
                            + Stream.of(generic.getActualTypeArguments())
                                    .map(TypeTags::simpleName)
                                    .collect(Collectors.joining(",", "<", ">"));
            default -> "?";
        };
    }

    /**
     * Returns a readable type name for a tag, for error messages. Unknown tags are accepted too.
     */
    static String describe(String tag) {
        int depth = 0;
        while (tag.startsWith(LIST, depth)) {
            depth++;
        }
        return "List<".repeat(depth) + describeElement(tag.substring(depth)) + ">".repeat(depth);
    }

    private static String describeElement(String tag) {
        if (tag.startsWith(GIVEN)) {
            return tag.substring(GIVEN.length()) + " with a custom codec";
        }
        if (tag.startsWith(SET) || tag.startsWith(MAP) || tag.equals(SEALED)) {
            String kind =
                    tag.startsWith(SET)
                            ? "a Set"
                            : tag.startsWith(MAP) ? "a Map" : "a sealed interface";
            return kind + " with the tag '" + tag + "'";
        }
        for (Map.Entry<Class<?>, String> known : TAGS.entrySet()) {
            if (known.getValue().equals(tag)) {
                return known.getKey().getSimpleName();
            }
        }
        return "the unknown type '" + tag + "'";
    }
}
