package dev.logkv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.DayOfWeek;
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
import java.util.Collections;
import java.util.Currency;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a program's codecs have written is exported and imported as the same bytes. */
@Tag("slow")
@Tag("portable")
class TypedRoundTripTest {

    private record Scalars(
            byte a,
            short b,
            int c,
            long d,
            float e,
            double f,
            boolean g,
            char h,
            String i,
            byte[] j,
            BigInteger k,
            BigDecimal l,
            UUID m,
            Instant n,
            LocalDate o,
            LocalTime p,
            LocalDateTime q,
            OffsetDateTime r,
            ZonedDateTime s,
            Duration t,
            YearMonth u,
            ZoneId v,
            Currency w,
            Locale x,
            URI y,
            DayOfWeek z) {}

    /** Its first component has the name of a table's key column. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Nullables(
            String _key,
            byte[] key,
            URI value,
            Character letter,
            BigDecimal number,
            Optional<String> expiry) {}

    private sealed interface Shape {}

    private record Dot() implements Shape {}

    private record Group(List<Shape> members, Optional<Group> next) implements Shape {}

    private record All(
            Scalars scalars,
            Shape shape,
            int[] array,
            Set<String> set,
            EnumSet<DayOfWeek> days,
            Map<Double, BigDecimal> byNumber,
            Map<List<String>, Long> byList,
            Map<String, Boolean> byNull) {}

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private final long seed = Long.getLong("logkv.seed", 1);
    private final Random random = new Random(seed);

    @TempDir private Path store;

    @Test
    void records() {
        check(
                "named",
                KeyCodec.ofRecord(LOOKUP, Scalars.class),
                this::scalars,
                Codec.ofNamedRecord(LOOKUP, All.class),
                this::all);
        check(
                "positional",
                KeyCodec.ofRecord(LOOKUP, Scalars.class).reversed(),
                this::scalars,
                Codec.ofRecord(LOOKUP, All.class),
                this::all);
        check(
                "flat",
                KeyCodec.ofString(),
                this::text,
                Codec.ofNamedRecord(LOOKUP, Scalars.class),
                this::scalars);
        check(
                "nullable",
                KeyCodec.ofBytes(),
                this::bytes,
                Codec.ofRecord(LOOKUP, Nullables.class),
                () ->
                        new Nullables(
                                pick(null, text()),
                                pick(null, bytes()),
                                pick(null, URI.create("")),
                                pick(null, ' ', '\t'),
                                pick(null, decimal()),
                                Optional.ofNullable(pick(null, text()))));
        check(
                "sealed",
                KeyCodec.ofString().reversed(),
                this::text,
                Codec.ofSealed(LOOKUP, Shape.class),
                () -> shape(3));
    }

    @Test
    void scalarsAndCollections() {
        check("numbers", KeyCodec.ofInt(), random::nextInt, Codec.ofLong(), random::nextLong);
        check(
                "shorts",
                KeyCodec.ofShort(),
                () -> (short) random.nextInt(),
                KeyCodec.ofDouble(),
                this::number);
        check("bytes", KeyCodec.ofBytes(), this::bytes, Codec.ofString(), this::text);
        check(
                "lists",
                KeyCodec.ofString(),
                this::text,
                Codec.ofList(Codec.ofString()),
                () -> some(this::text));
        check(
                "nulls",
                KeyCodec.ofTuple(KeyCodec.ofString().nullable(), KeyCodec.ofInt()),
                () -> Arrays.<Object>asList(pick(null, text()), random.nextInt()),
                KeyCodec.ofBigDecimal(),
                this::decimal);
    }

    private <K, V> void check(
            String name, KeyCodec<K> keys, Supplier<K> key, Codec<V> values, Supplier<V> value) {
        try (LogKV db = LogKV.open(store)) {
            var bucket = db.bucket(name, keys, values);
            for (int i = 0; i < 100; i++) {
                bucket.put(key.get(), value.get());
            }
        }
        String before = Cli.run("scan", store, "-b", name, "--hex").out();
        for (String form :
                List.of(
                        "--json",
                        "--format=jsonl",
                        "--table",
                        "--table --format=tsv",
                        "--table --spreadsheet")) {
            byte[] file =
                    Cli.run(
                                    Stream.concat(
                                                    Stream.of("export", store, "-b", name),
                                                    Stream.of(form.split(" ")))
                                            .toArray())
                            .outBytes();
            Cli.run("delete", store, "-b", name, "--all");

            String option = form.startsWith("--table") ? "--quiet" : form;
            Cli.Result result = Cli.runWithInput(file, "import", store, "-", "-b", name, option);
            assertThat(result.err()).as("%s %s, seed %s", name, form, seed).isEmpty();
            assertThat(Cli.run("scan", store, "-b", name, "--hex").out())
                    .as("%s %s, seed %s", name, form, seed)
                    .isEqualTo(before);
        }
    }

    private All all() {
        var byNumber = new HashMap<Double, BigDecimal>();
        some(this::number).forEach(each -> byNumber.put(each, pick(null, decimal())));
        var byList = new HashMap<List<String>, Long>();
        some(() -> some(this::text)).forEach(each -> byList.put(each, random.nextLong()));
        return new All(
                pick(null, scalars()),
                shape(3),
                random.ints(random.nextInt(3)).toArray(),
                new HashSet<>(some(() -> pick(null, text()))),
                EnumSet.of(pick(DayOfWeek.values()), pick(DayOfWeek.values())),
                byNumber,
                byList,
                Collections.singletonMap(pick(null, text()), random.nextBoolean()));
    }

    private Scalars scalars() {
        ZoneId zone = ZoneId.of(pick("Z", "UTC", "+05:30", "Europe/Berlin"));
        ZonedDateTime time =
                Instant.ofEpochSecond(
                                random.nextLong() >> pick(24, 32),
                                pick(0, random.nextInt(1_000_000_000)))
                        .atZone(zone);
        return new Scalars(
                (byte) random.nextInt(),
                (short) random.nextInt(),
                random.nextInt(),
                random.nextLong(),
                pick((float) number(), Float.intBitsToFloat(random.nextInt())),
                number(),
                random.nextBoolean(),
                pick('"', '\ud800', (char) random.nextInt()),
                text(),
                bytes(),
                new BigInteger(200, random).subtract(BigInteger.TWO.pow(199)),
                decimal(),
                new UUID(random.nextLong(), random.nextLong()),
                time.toInstant(),
                time.toLocalDate(),
                time.toLocalTime(),
                time.toLocalDateTime(),
                time.toOffsetDateTime(),
                time,
                Duration.ofNanos(random.nextLong()),
                YearMonth.from(time),
                zone,
                Currency.getInstance(pick("EUR", "JPY")),
                pick(Locale.ROOT, Locale.CANADA_FRENCH),
                URI.create(pick("", "a:b?c=%20")),
                pick(DayOfWeek.values()));
    }

    private Shape shape(int depth) {
        return depth == 0 || random.nextBoolean()
                ? new Dot()
                : new Group(
                        some(() -> shape(depth - 1)),
                        Optional.ofNullable(shape(depth - 1) instanceof Group next ? next : null));
    }

    private double number() {
        return pick(
                0.0,
                -0.0,
                Double.NaN,
                Double.NEGATIVE_INFINITY,
                Double.MIN_VALUE,
                Double.longBitsToDouble(random.nextLong()));
    }

    private BigDecimal decimal() {
        return BigDecimal.valueOf(pick(0L, 100L, random.nextLong()), random.nextInt(-80, 80));
    }

    private String text() {
        return String.join(
                "",
                some(() ->
                        pick(
                                "a",
                                "12",
                                "\"",
                                "[",
                                "{",
                                " ",
                                "\\x41",
                                "\0",
                                "\n",
                                "é",
                                "😀",
                                "null",
                                "NULL",
                                "\\N",
                                "=\"1\"",
                                "'",
                                ",",
                                ";",
                                "\t",
                                "\r",
                                "1.50",
                                "x".repeat(89))));
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        return pick(bytes, new byte[] {'1', '2'});
    }

    private <T> List<T> some(Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(4)).toList();
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
