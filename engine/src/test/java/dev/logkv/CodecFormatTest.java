package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pins the exact bytes specified in docs/format/codecs.md. Users have stored data in this format,
 * so if a test fails, fix the code and never the expected bytes.
 */
@Tag("text")
class CodecFormatTest {

    private record Item(String name, int count) {}

    private record Member(String name, int age, Optional<String> email) {}

    private record Order(
            @Nullable String customer,
            BigDecimal price,
            Optional<Long> coupon,
            List<Item> items,
            boolean paid) {}

    private static <T> void assertForm(Codec<T> codec, T value, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(codec.encode(value)).asHexString().isEqualTo(hexOf(bytes));
        assertThat(codec.encode(codec.decode(bytes))).isEqualTo(bytes);
    }

    private static String hexOf(byte[] bytes) {
        return HexFormat.of().withUpperCase().formatHex(bytes);
    }

    @Test
    void text_isUtf8() {
        assertForm(KeyCodec.ofString(), "", "");
        assertForm(KeyCodec.ofString(), "é", "c3a9");
        assertForm(KeyCodec.ofString(), "a\0é€\ud83d\ude00", "61 00 c3a9 e282ac f09f9880");
        assertForm(Codec.ofString(), "a\0é€\ud83d\ude00", "61 00 c3a9 e282ac f09f9880");
        assertForm(KeyCodec.ofEnum(DayOfWeek.class), DayOfWeek.FRIDAY, "46 52 49 44 41 59");
    }

    @Test
    void bytes_areThemselves() {
        assertForm(KeyCodec.ofBytes(), new byte[] {0, 1, -1}, "00 01 ff");
        assertForm(Codec.ofBytes(), new byte[] {0, 1, -1}, "00 01 ff");
    }

    @Test
    void numbersInKeys_haveTheirSignInverted() {
        assertForm(KeyCodec.ofInt(), 5, "80000005");
        assertForm(KeyCodec.ofInt(), -1, "7fffffff");
        assertForm(KeyCodec.ofLong(), 5L, "8000000000000005");
        assertForm(KeyCodec.ofLong(), Long.MIN_VALUE, "0000000000000000");
        assertForm(KeyCodec.ofBoolean(), false, "00");
        assertForm(KeyCodec.ofBoolean(), true, "01");
    }

    @Test
    void doubles_haveTheirSignOrAllBitsInverted() {
        assertForm(KeyCodec.ofDouble(), 1.0, "bff0000000000000");
        assertForm(KeyCodec.ofDouble(), 0.0, "8000000000000000");
        assertForm(KeyCodec.ofDouble(), -0.0, "7fffffffffffffff");
        assertForm(KeyCodec.ofDouble(), -1.0, "400fffffffffffff");
        assertForm(KeyCodec.ofDouble(), Double.NaN, "fff8000000000000");
    }

    @Test
    void counter_isTwosComplement() {
        assertForm(Codec.ofLong(), 5L, "0000000000000005");
        assertForm(Codec.ofLong(), -1L, "ffffffffffffffff");
    }

    @Test
    void instants_areSecondsAndNanoseconds() {
        assertForm(KeyCodec.ofInstant(), Instant.ofEpochSecond(1, 2), "8000000000000001 00000002");
        assertForm(KeyCodec.ofInstant(), Instant.ofEpochSecond(0, -1), "7fffffffffffffff 3b9ac9ff");
        assertForm(KeyCodec.ofInstant(), Instant.MIN, "7f8fe31014641400 00000000");
        assertForm(KeyCodec.ofInstant(), Instant.MAX, "80701cd2fa9578ff 3b9ac9ff");
    }

    @Test
    void uuids_areTheirSixteenBytes() {
        assertForm(
                KeyCodec.ofUuid(),
                UUID.fromString("0199a1b2-c3d4-7e5f-8a6b-7c8d9eafb0c1"),
                "0199a1b2 c3d4 7e5f 8a6b 7c8d9eafb0c1");
    }

    @Test
    void wholeNumbers_followTheirLength() {
        assertForm(KeyCodec.ofBigInteger(), BigInteger.ZERO, "80000001 00");
        assertForm(KeyCodec.ofBigInteger(), BigInteger.valueOf(128), "80000002 0080");
        assertForm(KeyCodec.ofBigInteger(), BigInteger.valueOf(-1), "7fffffff ff");
        assertForm(KeyCodec.ofBigInteger(), BigInteger.valueOf(-129), "7ffffffe ff7f");
    }

    @Test
    void tuples_areTheirParts() {
        TupleCodec<List<Object>> tuples =
                KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofInt(), KeyCodec.ofBytes());

        assertForm(
                KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofInt()),
                List.of("ab", 5),
                "61 62 00  80000005");
        assertForm(
                KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofBytes()),
                List.of("a", new byte[] {0, 1, 2}),
                "61 00  0101 0102 02 00");
        assertForm(
                tuples,
                List.of("ab", 5, new byte[] {0, 1, 2}),
                "61 62 00  80000005  0101 0102 02 00");
        assertForm(
                KeyCodec.ofTuple(tuples, KeyCodec.ofBoolean()),
                List.of(List.of("a", -1, new byte[0]), true),
                "61 0101 7fffffff 0101 00  01");
    }

    @Test
    void descendingKeys_areInverted() {
        assertForm(KeyCodec.ofInt().reversed(), 5, "7ffffffa");
        assertForm(KeyCodec.ofString().reversed(), "a", "9e ff");
        assertForm(KeyCodec.ofString().reversed(), "a\0", "9e fefe ff");
        assertForm(
                KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofInt()).reversed(),
                List.of("a", 5),
                "9e ff 00  7ffffffa");
    }

    @Test
    void records_areTheirComponentsWithLengths() {
        assertForm(
                Codec.ofRecord(MethodHandles.lookup(), Member.class),
                new Member("Ada", 5, Optional.empty()),
                "03  04 416461  05 80000005  00");
        assertForm(
                Codec.ofRecord(MethodHandles.lookup(), Order.class),
                new Order(
                        "Ada",
                        new BigDecimal("12.50"),
                        Optional.of(5L),
                        List.of(new Item("", 1)),
                        true),
                "05  04 416461  06 31322e3530  09 8000000000000005  09 08 02 01 05 80000001  02 01");
        assertForm(
                Codec.ofRecord(MethodHandles.lookup(), Order.class),
                new Order(null, BigDecimal.TEN, Optional.empty(), List.of(), false),
                "05  00  03 3130  00  01  02 00");
    }

    @Test
    @SuppressWarnings("NullAway") // the list's type does not declare nullable elements
    void lists_areTheirElementsWithLengths() {
        Codec<List<String>> lists = Codec.ofList(Codec.ofString());

        assertForm(lists, List.of(), "");
        assertForm(lists, Arrays.asList("a", null, ""), "02 61 00 01");
        assertForm(lists, List.of("b".repeat(127)), "8001" + "62".repeat(127));
    }

    @Test
    void namedRecord_hasItsComponentsSortedByName() {
        assertForm(
                Codec.ofNamedRecord(MethodHandles.lookup(), Item.class),
                new Item("a", 5),
                "FF0102 06636F756E74 0249 0580000005 056E616D65 0253 0261");
    }

    @Test
    void namedRecord_everyType_hasItsTag() {
        record Empty() {}
        record All(
                int a,
                Long b,
                double c,
                boolean d,
                Optional<String> e,
                byte[] f,
                Instant g,
                UUID h,
                BigInteger i,
                BigDecimal j,
                DayOfWeek k,
                List<Empty> l,
                Map<String, ?> m) {}
        Codec<Map<?, ?>> maps = Codec.of(ignored -> new byte[] {9}, ignored -> Map.of());
        assertForm(
                Codec.ofNamedRecord(MethodHandles.lookup(), All.class, Map.of(Map.class, maps)),
                new All(
                        1,
                        2L,
                        1.0,
                        true,
                        Optional.empty(),
                        new byte[] {7},
                        Instant.ofEpochSecond(1, 2),
                        new UUID(0, 3),
                        BigInteger.valueOf(128),
                        new BigDecimal("1.5"),
                        DayOfWeek.MONDAY,
                        List.of(new Empty()),
                        Map.of()),
                "FF010D"
                        + " 0261 0249 0580000001"
                        + " 0262 024A 098000000000000002"
                        + " 0263 0244 09BFF0000000000000"
                        + " 0264 025A 0201"
                        + " 0265 0253 00"
                        + " 0266 0242 0207"
                        + " 0267 0254 0D800000000000000100000002"
                        + " 0268 0255 1100000000000000000000000000000003"
                        + " 0269 024E 07800000020080"
                        + " 026A 024D 04312E35"
                        + " 026B 0245 074D4F4E444159"
                        + " 026C 035B52 0504FF0100"
                        + " 026D 0F3A4D61703C537472696E672C3F3E 0209");
    }
}
