package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.logkv.engine.typed.codec.Schema;
import dev.logkv.engine.typed.codec.SchemaCodec;
import dev.logkv.engine.typed.codec.Schemas;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the codecs for dates, decimals, collections and sealed interfaces, and the schemas of all
 * codecs. The expected bytes and schemas are stored by users: never change them.
 */
@Tag("text")
class EverydayCodecTest {

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private sealed interface Shape {}

    private sealed interface Round extends Shape {}

    private record Dot() implements Round {}

    private record Group(List<Shape> members) implements Shape {}

    private record All(
            short a,
            float b,
            LocalDate c,
            LocalTime d,
            LocalDateTime e,
            OffsetDateTime f,
            Duration g,
            int[] h,
            String[][] i,
            Set<DayOfWeek> j,
            Map<String, Optional<BigDecimal>> k,
            Shape l) {}

    private static final All ALL =
            new All(
                    (short) -2,
                    1.5f,
                    LocalDate.of(2026, 1, 2),
                    LocalTime.NOON,
                    LocalDateTime.of(2026, 1, 2, 3, 4),
                    OffsetDateTime.parse("2026-01-02T03:04+05:30"),
                    Duration.ofMillis(-1),
                    new int[] {1, 2},
                    new String[][] {{"x", null}},
                    Set.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY),
                    Map.of("p", Optional.of(new BigDecimal("1.50"))),
                    new Group(List.of(new Dot(), new Group(List.of()))));

    private static <T> void assertForm(Codec<T> codec, T value, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(codec.encode(value)).isEqualTo(bytes);
        assertThat(codec.decode(bytes)).isEqualTo(value);
    }

    /** Also flips each bit, which must be rejected or be the one encoding of another key. */
    private static <T> void assertAscending(KeyCodec<T> codec, List<T> keys) {
        List<byte[]> encoded = keys.stream().map(codec::encode).toList();
        assertThat(encoded).isSortedAccordingTo(Arrays::compareUnsigned);
        assertThat(encoded.stream().map(codec::decode)).containsExactlyElementsOf(keys);
        for (byte[] bytes : encoded) {
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                T other;
                try {
                    other = codec.decode(flipped);
                } catch (IllegalArgumentException rejected) {
                    continue;
                }
                assertThat(codec.encode(other)).isEqualTo(flipped);
            }
        }
    }

    @Test
    void scalars_haveTheDocumentedBytes() {
        assertForm(KeyCodec.ofShort(), (short) 5, "8005");
        assertForm(KeyCodec.ofFloat(), 1f, "bf800000");
        assertForm(KeyCodec.ofLocalDate(), LocalDate.of(1970, 1, 2), "8000000000000001");
        assertForm(KeyCodec.ofLocalTime(), LocalTime.ofNanoOfDay(2), "0000000000000002");
        assertForm(
                KeyCodec.ofLocalDateTime(),
                LocalDateTime.of(1970, 1, 1, 0, 0, 1, 2),
                "8000000000000001 00000002");
        assertForm(
                KeyCodec.ofOffsetDateTime(),
                OffsetDateTime.parse("1970-01-01T01:00:01+01:00"),
                "8000000000000001 00000000 80000e10");
        assertForm(KeyCodec.ofDuration(), Duration.ofSeconds(-1, 2), "7fffffffffffffff 00000002");
        assertForm(KeyCodec.ofBigDecimal(), BigDecimal.ZERO, "80");
        assertForm(KeyCodec.ofBigDecimal(), new BigDecimal("12.5"), "81 80000002 313235 2e");
        assertForm(KeyCodec.ofBigDecimal(), new BigDecimal("-0.05"), "7f 80000000 ca d1");
    }

    @Test
    void smallAndStandardTypes_haveTheDocumentedBytesAndTags() {
        record More(
                byte a,
                char b,
                YearMonth c,
                ZonedDateTime d,
                ZoneId e,
                Currency f,
                Locale g,
                URI h,
                EnumSet<DayOfWeek> i,
                String... j) {}
        var more =
                new More(
                        (byte) -1,
                        'a',
                        YearMonth.of(0, 2),
                        ZonedDateTime.parse("1970-01-01T00:00:01Z[UTC]"),
                        ZoneOffset.UTC,
                        Currency.getInstance("EUR"),
                        Locale.GERMANY,
                        URI.create("a:b"),
                        EnumSet.of(DayOfWeek.MONDAY),
                        "x",
                        "y");

        assertForm(KeyCodec.ofByte(), more.a, "7f");
        assertForm(KeyCodec.ofChar(), more.b, "0061");
        assertForm(KeyCodec.ofYearMonth(), more.c, "8000000000000001");
        assertForm(KeyCodec.ofZonedDateTime(), more.d, "8000000000000001 00000000 555443");
        assertForm(KeyCodec.ofZoneId(), more.e, "5a");
        assertForm(KeyCodec.ofCurrency(), more.f, "455552");
        assertForm(KeyCodec.ofLocale(), more.g, "64652d4445");
        assertForm(KeyCodec.ofUri(), more.h, "613a62");
        assertForm(Codec.ofEnumSet(DayOfWeek.class), more.i, "07 4d4f4e444159");
        assertForm(
                KeyCodec.ofTuple(KeyCodec.ofString().nullable(), KeyCodec.ofString().nullable()),
                Arrays.asList(null, "a"),
                "00 026100");
        Codec<More> named = Codec.ofNamedRecord(LOOKUP, More.class);
        assertThat(Schemas.of(named))
                .hasToString(
                        "named(a:byte{required}{tag=b},b:char{required}{tag=C},c:yearMonth{tag=y},d:zonedDateTime{tag=z},e:zone{tag=i},f:currency{tag=c},g:locale{tag=L},h:uri{tag=u},i:set{tag={E}(string{enum=FRIDAY/MONDAY/SATURDAY/SUNDAY/THURSDAY/TUESDAY/WEDNESDAY}{required}),j:list{tag=[S}(string))");
        for (Codec<More> codec : List.of(named, Codec.ofRecord(LOOKUP, More.class))) {
            assertThat(codec.decode(codec.encode(more))).usingRecursiveComparison().isEqualTo(more);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyCodec.ofLocale().encode(Locale.of("en_US")));
    }

    @Test
    void collectionsAndSealedInterfaces_haveTheDocumentedBytes() {
        assertForm(Codec.ofSet(Codec.ofString()), Set.of("b", "a"), "0261 0262");
        assertForm(
                Codec.ofMap(Codec.ofString(), Codec.ofString()),
                Map.of("b", "", "a", "x"),
                "0261 0278 0262 01");
        assertForm(Codec.ofSealed(LOOKUP, Shape.class), new Dot(), "04 446f74 ff0100");
    }

    @Test
    void keys_sortLikeTheirValues() {
        assertAscending(KeyCodec.ofByte(), List.of(Byte.MIN_VALUE, (byte) 0, Byte.MAX_VALUE));
        assertAscending(KeyCodec.ofChar(), List.of('\0', 'a', Character.MAX_VALUE));
        assertAscending(
                KeyCodec.ofYearMonth(),
                List.of(
                        YearMonth.of(Year.MIN_VALUE, 1),
                        YearMonth.of(2026, 12),
                        YearMonth.of(Year.MAX_VALUE, 12)));
        assertAscending(KeyCodec.ofLocale(), List.of(Locale.GERMANY, Locale.US, Locale.ROOT));
        assertAscending(
                KeyCodec.ofZonedDateTime(),
                Stream.of(
                                "2026-10-25T02:30+02:00[Europe/Oslo]",
                                "2026-10-25T01:00Z",
                                "2026-10-25T02:30+01:00[Europe/Oslo]")
                        .map(ZonedDateTime::parse)
                        .toList());
        assertAscending(
                KeyCodec.ofShort(),
                List.of(Short.MIN_VALUE, (short) -1, (short) 0, Short.MAX_VALUE));
        assertAscending(
                KeyCodec.ofFloat(),
                List.of(Float.NEGATIVE_INFINITY, -1f, -0f, 0f, Float.MIN_VALUE, Float.NaN));
        assertAscending(
                KeyCodec.ofLocalDate(), List.of(LocalDate.MIN, LocalDate.EPOCH, LocalDate.MAX));
        assertAscending(
                KeyCodec.ofLocalTime(), List.of(LocalTime.MIN, LocalTime.NOON, LocalTime.MAX));
        assertAscending(
                KeyCodec.ofLocalDateTime(), List.of(LocalDateTime.MIN, ALL.e, LocalDateTime.MAX));
        assertAscending(
                KeyCodec.ofOffsetDateTime(),
                List.of(
                        OffsetDateTime.MIN,
                        OffsetDateTime.parse("2026-01-01T11:00-01:00"),
                        OffsetDateTime.parse("2026-01-01T13:00+01:00"),
                        OffsetDateTime.parse("2026-01-01T12:01Z"),
                        OffsetDateTime.MAX));
        assertAscending(
                KeyCodec.ofDuration(),
                List.of(
                        Duration.ofSeconds(Long.MIN_VALUE),
                        ALL.g,
                        Duration.ZERO,
                        Duration.ofDays(9)));
        assertAscending(
                KeyCodec.ofBigDecimal(),
                Stream.of(
                                "-1E+999", "-100", "-1.01", "-1", "-1E-999", "0", "0.09", "1",
                                "1.01", "100")
                        .map(BigDecimal::new)
                        .toList());
    }

    @Test
    void decimalKeys_compareLikeTheirNumbers_whateverTheScale() {
        var random = new Random(1);
        var numbers = new ArrayList<BigDecimal>();
        for (int i = 0; i < 120; i++) {
            BigInteger digits =
                    new BigInteger(i % 2 == 0 ? 5 : 70, random).multiply(BigInteger.TEN.pow(i % 3));
            numbers.add(
                    new BigDecimal(
                            random.nextBoolean() ? digits : digits.negate(),
                            random.nextInt(-2, 3)));
        }
        KeyCodec<BigDecimal> codec = KeyCodec.ofBigDecimal();

        for (BigDecimal one : numbers) {
            assertThat(codec.decode(codec.encode(one))).isEqualByComparingTo(one);
            for (BigDecimal other : numbers) {
                assertThat(Integer.signum(codec.comparator().compare(one, other)))
                        .isEqualTo(one.compareTo(other));
            }
        }
    }

    @Test
    void records_withEveryType_decodeWithAndWithoutTheirClasses() {
        for (Codec<All> codec :
                List.of(
                        Codec.ofRecord(LOOKUP, All.class),
                        Codec.ofNamedRecord(LOOKUP, All.class))) {
            byte[] bytes = codec.encode(ALL);

            assertThat(codec.decode(bytes)).usingRecursiveComparison().isEqualTo(ALL);
            assertThat(SchemaCodec.decode(Schema.parse(Schemas.of(codec).toString()), bytes))
                    .hasToString(
                            "{a=-2, b=1.5, c=2026-01-02, d=12:00, e=2026-01-02T03:04,"
                                    + " f=2026-01-02T03:04+05:30, g=PT-0.001S, h=[1, 2], i=[[x, null]],"
                                    + " j=[FRIDAY, MONDAY], k={p=1.50},"
                                    + " l={Group={members=[{Dot={}}, {Group={members=[]}}]}}}");
        }
    }

    @Test
    void namedRecords_haveTheDocumentedTags() {
        byte[] bytes = Codec.ofNamedRecord(LOOKUP, All.class).encode(ALL);
        List<String> tags =
                List.of("H", "F", "d", "t", "l", "o", "p", "[I", "[[S", "{E", "<S,M", "V");
        List<byte[]> frames =
                Codec.ofList(Codec.ofBytes()).decode(Arrays.copyOfRange(bytes, 3, bytes.length));

        for (int i = 0; i < tags.size(); i++) {
            assertThat(Codec.ofString().decode(frames.get(3 * i + 1))).isEqualTo(tags.get(i));
        }
    }

    @Test
    void schemas_haveTheDocumentedText() {
        @RemovedComponents("fax")
        record Person(@FormerNames("mail") String email, byte[] photo, boolean active) {}

        enum Level {
            LOW,
            HIGH
        }
        record Noted(int count, Level level, Year year) {}
        Codec<Year> years = KeyCodec.ofInt().map(Year::of, Year::getValue);
        String noted =
                "named(count:int{required}{tag=I},level:string{enum=HIGH/LOW}{tag=E},year:int{mapped}{tag=:Year})";

        assertThat(Schemas.of(Codec.ofNamedRecord(LOOKUP, Noted.class, Map.of(Year.class, years))))
                .hasToString(noted)
                .isEqualTo(Schema.parse(noted));
        assertThat(Schemas.of(Codec.ofRecord(LOOKUP, All.class)).plain())
                .hasToString(
                        "record(a:short,b:float,c:date,d:time,e:dateTime,f:offsetDateTime,g:duration,"
                                + "h:list(int),i:list(list(string)),j:set(string),k:map(string,decimal),"
                                + "l:sealed(Dot:record,Group:record(members:list(up3))))");
        assertThat(Schemas.of(Codec.ofNamedRecord(LOOKUP, Person.class)).plain())
                .hasToString(
                        "named(email:string,photo:bytes,active:boolean,fax:removed,mail:now(email))");
        assertThat(
                        Schemas.of(
                                KeyCodec.ofTuple(
                                        KeyCodec.ofInstant().reversed(),
                                        KeyCodec.ofUuid(),
                                        KeyCodec.ofLong(),
                                        KeyCodec.ofDouble(),
                                        KeyCodec.ofBigInteger(),
                                        KeyCodec.ofBigDecimal())))
                .hasToString("key(reversed(instant),uuid,long,double,bigInteger,decimalKey)");
        assertThat(
                        Schemas.of(
                                Codec.ofMap(
                                        Codec.ofLong(),
                                        Codec.<byte[]>of(each -> each, each -> each))))
                .hasToString("map(counter,custom)");
    }

    @Test
    void addedCollections_areEmptyInOldValues() {
        record Old(int id) {}
        record New(
                int id,
                Set<String> set,
                Map<String, String> map,
                int[] array,
                Optional<Set<String>> maybe) {}

        New read =
                Codec.ofRecord(LOOKUP, New.class)
                        .decode(Codec.ofRecord(LOOKUP, Old.class).encode(new Old(1)));

        assertThat(read)
                .usingRecursiveComparison()
                .isEqualTo(new New(1, Set.of(), Map.of(), new int[0], Optional.empty()));
    }

    @Test
    void codecForOneComponent_leavesOthersOfItsTypeAlone() {
        record Pair(long plain, long special) {}
        Map<String, Codec<?>> special = Map.of("special", Codec.ofLong());

        assertForm(
                Codec.ofRecord(LOOKUP, Pair.class, Map.of(), special),
                new Pair(1, 1),
                "02 09 8000000000000001 09 0000000000000001");
        assertForm(
                KeyCodec.ofRecord(
                        LOOKUP, Pair.class, Map.of("special", KeyCodec.ofLong().reversed())),
                new Pair(1, 1),
                "8000000000000001 7ffffffffffffffe");
        byte[] named =
                Codec.ofNamedRecord(LOOKUP, Pair.class, Map.of(), special).encode(new Pair(1, 1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofNamedRecord(LOOKUP, Pair.class).decode(named))
                .withMessageContaining("Long with a custom codec");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofRecord(LOOKUP, Dot.class, Map.of(), special))
                .withMessageContaining("no component 'special'");
    }

    @Test
    void sealedInterface_rejectsARecordThatItLacks() {
        byte[] group = Codec.ofSealed(LOOKUP, Shape.class).encode(new Group(List.of()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofSealed(LOOKUP, Round.class).decode(group))
                .withMessageContaining("no record named 'Group'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofSealed(LOOKUP, Runnable.class));
    }
}
