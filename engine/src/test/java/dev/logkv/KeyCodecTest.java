package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the contract that all key codecs share, and the inputs that each rejects. */
class KeyCodecTest {

    private static final int RANDOM_VALUES = 60;

    /** Characters of all lengths in UTF-8, and those next to surrogates and to escaped bytes. */
    private static final String[] CHARACTERS = {
        "\0",
        "\1",
        "\2",
        "a",
        "b",
        "\u007f",
        "\u0080",
        "\u07ff",
        "\u0800",
        "\ud7ff",
        "\ue000",
        "\ufffd",
        "\uffff",
        "\ud800\udc00",
        "\udbff\udfff"
    };

    private static final byte[] BYTES = {0, 1, 2, 'a', Byte.MAX_VALUE, Byte.MIN_VALUE, -2, -1};

    /** A codec, the order that its type should have, and values of the type. */
    private record Keys<T>(String name, KeyCodec<T> codec, Comparator<T> order, List<T> values) {

        @SafeVarargs
        static <T> Keys<T> of(
                String name,
                KeyCodec<T> codec,
                Comparator<T> order,
                Function<RandomGenerator, T> random,
                T... edges) {
            var values = new ArrayList<T>();
            for (T edge : edges) {
                values.add(edge);
            }
            RandomGenerator seeded = new SplittableRandom(name.hashCode());
            for (int i = 0; i < RANDOM_VALUES; i++) {
                values.add(random.apply(seeded));
            }
            return new Keys<>(name, codec, order, values);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Keys<?>> allKeys() {
        return Stream.of(
                Keys.of(
                        "String",
                        KeyCodec.ofString(),
                        Comparator.comparing(s -> s.codePoints().toArray(), Arrays::compare),
                        KeyCodecTest::text,
                        "",
                        "a",
                        "ab",
                        "\uffff",
                        "\ud800\udc00"),
                Keys.of(
                        "bytes",
                        KeyCodec.ofBytes(),
                        Arrays::compareUnsigned,
                        KeyCodecTest::bytes,
                        new byte[0]),
                Keys.of(
                        "int",
                        KeyCodec.ofInt(),
                        Integer::compare,
                        random -> random.nextInt() >> random.nextInt(32),
                        Integer.MIN_VALUE,
                        Integer.MAX_VALUE,
                        0,
                        -1),
                Keys.of(
                        "long",
                        KeyCodec.ofLong(),
                        Long::compare,
                        random -> random.nextLong() >> random.nextInt(64),
                        Long.MIN_VALUE,
                        Long.MAX_VALUE,
                        0L,
                        -1L),
                Keys.of(
                        "double",
                        KeyCodec.ofDouble(),
                        Double::compare,
                        random -> Double.longBitsToDouble(random.nextLong()),
                        Double.NEGATIVE_INFINITY,
                        -Double.MAX_VALUE,
                        -1.0,
                        -Double.MIN_VALUE,
                        -0.0,
                        0.0,
                        Double.MIN_VALUE,
                        Double.MAX_VALUE,
                        Double.POSITIVE_INFINITY,
                        Double.NaN),
                Keys.of(
                        "boolean",
                        KeyCodec.ofBoolean(),
                        Boolean::compare,
                        RandomGenerator::nextBoolean,
                        true,
                        false),
                Keys.of(
                        "Instant",
                        KeyCodec.ofInstant(),
                        Comparator.naturalOrder(),
                        random ->
                                Instant.ofEpochSecond(
                                        random.nextLong(-2, 2), random.nextInt(1_000_000_000)),
                        Instant.MIN,
                        Instant.MAX,
                        Instant.EPOCH,
                        Instant.EPOCH.minusNanos(1)),
                Keys.of(
                        "UUID",
                        KeyCodec.ofUuid(),
                        Comparator.comparing(UUID::toString),
                        random -> new UUID(random.nextLong(), random.nextLong()),
                        new UUID(0, 0),
                        new UUID(0, -1),
                        new UUID(-1, 0),
                        new UUID(-1, -1)),
                Keys.of(
                        "BigInteger",
                        KeyCodec.ofBigInteger(),
                        Comparator.naturalOrder(),
                        random ->
                                BigInteger.valueOf(random.nextLong())
                                        .pow(random.nextInt(1, 9))
                                        .shiftRight(random.nextInt(500)),
                        BigInteger.ZERO,
                        BigInteger.valueOf(-1),
                        BigInteger.valueOf(127),
                        BigInteger.valueOf(128),
                        BigInteger.valueOf(-128),
                        BigInteger.valueOf(-129),
                        BigInteger.TWO.pow(2100),
                        BigInteger.TWO.pow(2100).negate()),
                Keys.of(
                        "enum",
                        KeyCodec.ofEnum(DayOfWeek.class),
                        Comparator.comparing(DayOfWeek::name),
                        random -> DayOfWeek.of(random.nextInt(1, 8))),
                Keys.of(
                        "mapped",
                        KeyCodec.ofLong().map(LocalDate::ofEpochDay, LocalDate::toEpochDay),
                        Comparator.<LocalDate>naturalOrder(),
                        random -> LocalDate.ofEpochDay(random.nextInt()),
                        LocalDate.MIN,
                        LocalDate.MAX),
                Keys.of(
                        "tuple",
                        KeyCodec.ofTuple(
                                KeyCodec.ofBytes(),
                                KeyCodec.ofBytes().reversed(),
                                KeyCodec.ofInt()),
                        Comparator.comparing((List<Object> l) -> (byte[]) l.get(0), UNSIGNED)
                                .thenComparing(l -> (byte[]) l.get(1), UNSIGNED.reversed())
                                .thenComparing(l -> (int) l.get(2)),
                        random -> List.of(bytes(random), bytes(random), random.nextInt(-2, 2))));
    }

    private static final Comparator<byte[]> UNSIGNED = Arrays::compareUnsigned;

    private static String text(RandomGenerator random) {
        var text = new StringBuilder();
        for (int i = random.nextInt(5); i > 0; i--) {
            text.append(CHARACTERS[random.nextInt(CHARACTERS.length)]);
        }
        return text.toString();
    }

    /** Returns a short array over a small alphabet, so that many arrays share a prefix. */
    private static byte[] bytes(RandomGenerator random) {
        byte[] bytes = new byte[random.nextInt(4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = BYTES[random.nextInt(BYTES.length)];
        }
        return bytes;
    }

    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void bytes_haveTheOrderOfTheValues(Keys<T> keys) {
        assertOrder(keys.codec(), keys.order(), keys.values());
    }

    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void bytesOfReversed_haveTheOppositeOrder(Keys<T> keys) {
        assertOrder(keys.codec().reversed(), keys.order().reversed(), keys.values());
    }

    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void reversedTwice_isTheSame(Keys<T> keys) {
        KeyCodec<T> twice = keys.codec().reversed().reversed();

        assertThat(keys.values())
                .allSatisfy(v -> assertThat(twice.encode(v)).isEqualTo(keys.codec().encode(v)));
    }

    /** The second parts are ordered opposite to the first parts, and must not affect the result. */
    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void firstPartOfATuple_decidesTheOrder(Keys<T> keys) {
        for (KeyCodec<T> part : List.of(keys.codec(), keys.codec().reversed())) {
            TupleCodec<List<Object>> tuples = KeyCodec.ofTuple(part, KeyCodec.ofLong());
            for (T one : keys.values()) {
                for (T other : keys.values()) {
                    int expected = part.comparator().compare(one, other);
                    byte[] first = tuples.encode(List.of(one, -(long) Integer.signum(expected)));
                    byte[] second = tuples.encode(List.of(other, 0L));

                    assertThat(Integer.signum(Arrays.compareUnsigned(first, second)))
                            .as("%s and %s", one, other)
                            .isEqualTo(Integer.signum(expected));
                    assertThat(Range.prefix(tuples.prefix(one)).contains(second))
                            .as("%s begins with %s", other, one)
                            .isEqualTo(expected == 0);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void decoded_isWhatWasEncoded(Keys<T> keys) {
        TupleCodec<List<Object>> tuples =
                KeyCodec.ofTuple(keys.codec(), keys.codec().reversed(), keys.codec());

        for (T value : keys.values()) {
            assertThat(keys.codec().decode(keys.codec().encode(value)))
                    .usingComparator(keys.order())
                    .isEqualTo(value);
            assertThat(tuples.decode(tuples.encode(List.of(value, value, value))))
                    .hasSize(3)
                    .allSatisfy(part -> assertThat(same(keys, part, value)).isTrue());
        }
    }

    @SuppressWarnings("unchecked") // the part was decoded by the codec of T
    private static <T> boolean same(Keys<T> keys, Object part, T value) {
        return keys.order().compare((T) part, value) == 0;
    }

    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void fixedBytes_areTheLengthOfEveryKey(Keys<T> keys) {
        int fixed = keys.codec().fixedBytes();
        Set<Integer> lengths =
                keys.values().stream()
                        .map(value -> keys.codec().encode(value).length)
                        .collect(Collectors.toSet());

        if (fixed > 0) {
            assertThat(lengths).containsExactly(fixed);
        } else {
            assertThat(lengths).hasSizeGreaterThan(1);
        }
    }

    /** Encodings are canonical: any bytes that decode must encode back to the same bytes. */
    @ParameterizedTest
    @MethodSource("allKeys")
    <T> void changedBytes_areRefused_orTheKeyOfAnotherValue(Keys<T> keys) {
        RandomGenerator random = new SplittableRandom(3);
        for (KeyCodec<T> codec : List.of(keys.codec(), keys.codec().reversed())) {
            for (T value : keys.values()) {
                byte[] bytes = codec.encode(value);
                byte[] changed = Arrays.copyOf(bytes, bytes.length + random.nextInt(2));
                if (changed.length > 0) {
                    changed[random.nextInt(changed.length)] = BYTES[random.nextInt(BYTES.length)];
                }
                try {
                    assertThat(codec.encode(codec.decode(changed))).isEqualTo(changed);
                } catch (IllegalArgumentException
                        | DateTimeException e) { // from a mapping function
                    assertThat(e).hasMessageMatching("(?s).+");
                }
            }
        }
    }

    private static <T> void assertOrder(KeyCodec<T> codec, Comparator<T> order, List<T> values) {
        for (T one : values) {
            for (T other : values) {
                int bytes = Arrays.compareUnsigned(codec.encode(one), codec.encode(other));
                int expected = Integer.signum(order.compare(one, other));

                assertThat(Integer.signum(bytes)).as("%s and %s", one, other).isEqualTo(expected);
                assertThat(Integer.signum(codec.comparator().compare(one, other)))
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "\ud800, 0",
        "a\udc00, 1",
        "\ud800\udc00\udbff, 2",
        "\ud800a, 0",
        "\udc00\ud800, 0"
    })
    void halfACharacter_isRefused(String text, int index) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyCodec.ofString().encode(text))
                .withMessageContaining("unpaired surrogate")
                .withMessageEndingWith("at index " + index);
    }

    /** Includes overlong encodings and the surrogates that some programs write as UTF-8. */
    @ParameterizedTest
    @CsvSource({"80", "c3", "c080", "eda080", "f4908080", "61ff", "e282"})
    void textThatIsNotUtf8_isRefused(String hex) {
        assertRefused(
                KeyCodec.ofString(), hex, "expected text in UTF-8, found " + hex.length() / 2);
    }

    @Test
    void numbersOfAnotherLength_areRefused() {
        assertRefused(KeyCodec.ofInt(), "800000", "expected an int of 4 bytes, found 3 bytes");
        assertRefused(KeyCodec.ofLong(), "", "expected a long of 8 bytes, found 0 bytes");
        assertRefused(KeyCodec.ofUuid(), "61", "expected a UUID of 16 bytes, found 1 byte: \"a\"");
    }

    @Test
    void bytesThatStandForNothing_areRefused() {
        assertRefused(KeyCodec.ofBoolean(), "02", "expected 00 or 01 for a boolean");
        assertRefused(KeyCodec.ofDouble(), "fff8000000000001", "NaN must be");
        assertRefused(KeyCodec.ofDouble(), "0007ffffffffffff", "NaN must be");
        assertRefused(KeyCodec.ofInstant(), "80000000000000003b9aca00", "range");
        assertRefused(KeyCodec.ofInstant(), "ffffffffffffffff00000000", "range");
        assertRefused(KeyCodec.ofInstant(), "000000000000000000000000", "range");
        assertRefused(KeyCodec.ofEnum(DayOfWeek.class), "61", "DayOfWeek.a");
    }

    /** Covers no digits, one digit too many or too few, non-minimal digits and the wrong sign. */
    @ParameterizedTest
    @CsvSource({
        "80000000",
        "8000000101ff",
        "8000000201",
        "800000020001",
        "7fffffff01",
        "80000001ff"
    })
    void wholeNumberInAnotherForm_isRefused(String hex) {
        assertRefused(KeyCodec.ofBigInteger(), hex, "expected a length-prefixed BigInteger");
    }

    @Test
    void reversedKeyWithoutItsEnd_orWithMoreAfterIt_isRefused() {
        KeyCodec<String> reversed = KeyCodec.ofString().reversed();

        assertRefused(reversed, "9e", "expected the terminator 00");
        assertRefused(reversed, "9eff9e", "expected one value in descending order");
    }

    static void assertRefused(Codec<?> codec, String hex, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(HexFormat.of().parseHex(hex)))
                .withMessageContaining(message);
    }
}
