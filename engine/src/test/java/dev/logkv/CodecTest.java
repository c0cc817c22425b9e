package dev.logkv;

import static dev.logkv.KeyCodecTest.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the value codecs, including records that gain components. */
class CodecTest {

    private record Person(String name, int age, List<String> emails) {}

    private record Everything(
            int small,
            @Nullable Integer smallOrNull,
            long large,
            double real,
            boolean truth,
            @Nullable String text,
            Instant moment,
            UUID id,
            BigInteger whole,
            BigDecimal price,
            DayOfWeek day,
            Optional<String> optional,
            List<Optional<Person>> people,
            @Nullable Person boss) {}

    private record Tree(String name, List<Tree> branches) {}

    @SuppressWarnings("ArrayRecordComponent") // users write such records
    private record Picture(byte[] pixels) {}

    private record Appointment(LocalDate day, List<LocalDate> others) {}

    private record Box<T>(T content) {}

    private record Boxes(Box<String> box) {}

    @SuppressWarnings("rawtypes") // on purpose
    private record RawList(List list) {}

    /** The same record in two versions of a program. */
    private record Task1(String title) {}

    private record Task2(
            String title,
            @Nullable Integer priority,
            int count,
            boolean done,
            List<String> tags,
            Optional<String> owner,
            @Nullable String note) {

        Task2 {
            priority = priority == null ? 5 : priority;
        }
    }

    private record Positive(int number) {
        Positive {
            if (number <= 0) {
                throw new IllegalArgumentException("not positive: " + number);
            }
        }
    }

    private static final Codec<Person> PEOPLE =
            Codec.ofRecord(MethodHandles.lookup(), Person.class);

    private static final Codec<Task1> OLD = Codec.ofRecord(MethodHandles.lookup(), Task1.class);

    private static final Codec<Task2> NEW = Codec.ofRecord(MethodHandles.lookup(), Task2.class);

    /** The example in the documentation of {@link Codec}. */
    @Test
    void typedKeysAndValues_areStored(@TempDir Path directory) {
        KeyCodec<Long> ids = KeyCodec.ofLong();
        Codec<Person> people = Codec.ofRecord(MethodHandles.lookup(), Person.class);

        try (LogKV store = LogKV.open(directory)) {
            store.put(ids.encode(7L), people.encode(new Person("Ada", 36, List.of())));
            byte[] value = store.get(ids.encode(7L));
            Person ada = value == null ? null : people.decode(value);

            assertThat(ada).isEqualTo(new Person("Ada", 36, List.of()));
        }
    }

    /** The example in the documentation of {@link KeyCodec#ofRecord}. */
    @Test
    void scanOfFirstParts_readsTheNewestFirst(@TempDir Path directory) {
        record Visit(String user, Instant at) {}
        TupleCodec<Visit> visits =
                KeyCodec.ofRecord(
                        MethodHandles.lookup(),
                        Visit.class,
                        KeyCodec.ofString(),
                        KeyCodec.ofInstant().reversed());
        var first = new Visit("ada", Instant.EPOCH);
        var second = new Visit("ada", Instant.EPOCH.plusNanos(1));
        var found = new ArrayList<Visit>();

        try (LogKV store = LogKV.open(directory)) {
            for (Visit visit : List.of(first, second, new Visit("adam", Instant.MAX))) {
                store.put(visits.encode(visit), new byte[0]);
            }
            try (Cursor newestFirst = store.scan(Range.prefix(visits.prefix("ada")))) {
                while (newestFirst.next()) {
                    found.add(visits.decode(newestFirst.key()));
                }
            }
        }

        assertThat(found).containsExactly(second, first);
    }

    @Test
    void recordOfAllTypes_roundTrips() {
        Codec<Everything> codec = Codec.ofRecord(MethodHandles.lookup(), Everything.class);
        var ada = new Person("Ada", 36, List.of("ada@example.org", ""));
        var full =
                new Everything(
                        Integer.MIN_VALUE,
                        7,
                        Long.MAX_VALUE,
                        -0.0,
                        true,
                        "",
                        Instant.MAX,
                        new UUID(1, -1),
                        BigInteger.TEN.pow(50),
                        new BigDecimal("12.50"),
                        DayOfWeek.FRIDAY,
                        Optional.of(""),
                        List.of(Optional.empty(), Optional.of(ada)),
                        ada);
        var empty =
                new Everything(
                        0,
                        null,
                        0,
                        Double.NaN,
                        false,
                        null,
                        Instant.MIN,
                        new UUID(0, 0),
                        BigInteger.ZERO,
                        new BigDecimal("1E+300"),
                        DayOfWeek.MONDAY,
                        Optional.empty(),
                        List.of(),
                        null);

        assertThat(codec.decode(codec.encode(full))).isEqualTo(full);
        assertThat(codec.decode(codec.encode(empty))).isEqualTo(empty);
    }

    @Test
    void recordThatContainsItself_roundTrips() {
        Codec<Tree> trees = Codec.ofRecord(MethodHandles.lookup(), Tree.class);
        var tree = new Tree("a", List.of(new Tree("b", List.of()), new Tree("c", List.of())));

        assertThat(trees.decode(trees.encode(tree))).isEqualTo(tree);
    }

    /** Covers length prefixes of one to three bytes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 126, 127, 128, 16_382, 16_383, 100_000})
    void componentsOfAnyLength_roundTrip(int length) {
        Codec<Picture> pictures = Codec.ofRecord(MethodHandles.lookup(), Picture.class);
        byte[] pixels = new byte[length];
        Arrays.fill(pixels, (byte) 7);

        assertThat(pictures.decode(pictures.encode(new Picture(pixels))).pixels())
                .isEqualTo(pixels);
    }

    @Test
    void givenCodec_isUsedWhereverItsTypeOccurs() {
        Codec<LocalDate> days =
                Codec.of(
                        day -> day.toString().getBytes(UTF_8),
                        bytes -> LocalDate.parse(new String(bytes, UTF_8)));
        Codec<Appointment> appointments =
                Codec.ofRecord(
                        MethodHandles.lookup(), Appointment.class, Map.of(LocalDate.class, days));
        var appointment = new Appointment(LocalDate.EPOCH, List.of(LocalDate.of(2026, 2, 28)));

        byte[] bytes = appointments.encode(appointment);

        assertThat(new String(bytes, UTF_8)).contains("1970-01-01").contains("2026-02-28");
        assertThat(appointments.decode(bytes)).isEqualTo(appointment);
    }

    @Test
    void codecGivenForTheWrongType_isRefusedWhenAValueIsWritten() {
        Codec<Appointment> appointments =
                Codec.ofRecord(
                        MethodHandles.lookup(),
                        Appointment.class,
                        Map.of(LocalDate.class, Codec.ofString()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> appointments.encode(new Appointment(LocalDate.EPOCH, List.of())))
                .withMessageContaining("component day of ")
                .withMessageContaining("value has the wrong type: ");
    }

    @Test
    void codecGivenForAWrapper_isUsedForThePrimitiveType() {
        Codec<Integer> decimal =
                Codec.of(
                        number -> number.toString().getBytes(UTF_8),
                        bytes -> Integer.valueOf(new String(bytes, UTF_8)));
        Codec<Positive> numbers =
                Codec.ofRecord(
                        MethodHandles.lookup(), Positive.class, Map.of(Integer.class, decimal));

        assertThat(new String(numbers.encode(new Positive(42)), UTF_8)).endsWith("42");
        assertThat(numbers.decode(numbers.encode(new Positive(42)))).isEqualTo(new Positive(42));
    }

    @Test
    void valueFromBeforeComponentsWereAdded_hasDefaultsForThem() {
        assertThat(NEW.decode(OLD.encode(new Task1("write"))))
                .isEqualTo(new Task2("write", 5, 0, false, List.of(), Optional.empty(), null));
    }

    @Test
    void valueOfANewerRecord_isRefused() {
        byte[] bytes = NEW.encode(new Task2("a", 1, 0, false, List.of(), Optional.empty(), null));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> OLD.decode(bytes))
                .withMessageContaining("Task1 with at most 1 components, found ");
    }

    @Test
    void valueThatTheConstructorRefuses_isRefusedWithItsReason() {
        Codec<Positive> numbers = Codec.ofRecord(MethodHandles.lookup(), Positive.class);

        assertRefused(numbers, "010580000000", "rejected the stored components: not positive: 0");
        assertRefused(
                numbers, "0100", "rejected the stored components: java.lang.NullPointerException");
    }

    @Test
    void malformedRecords_areRefusedWithTheirComponent() {
        assertRefused(PEOPLE, "", "Person with at most 3 components, found 0 bytes");
        assertRefused(PEOPLE, "01", "component name of ");
        assertRefused(PEOPLE, "0104", "expected 3 more bytes at offset 2");
        assertRefused(
                PEOPLE, "018000", "expected a valid length before offset 3"); // overlong encoding
        assertRefused(
                PEOPLE, "01ffffffff0f", "expected a valid length before offset 6"); // beyond an int
        assertRefused(PEOPLE, "01ffffffffffff", "expected a valid length before offset 6");
        assertRefused(PEOPLE, "0202610261", "component age of ");
        assertRefused(PEOPLE, "01026100", "expected nothing after 1 components");
    }

    @Test
    void componentsWithoutCodec_areRefused() {
        record Meeting(Thread host) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofRecord(MethodHandles.lookup(), Meeting.class))
                .withMessageContaining("component host of ")
                .withMessageContaining("no codec for java.lang.Thread; pass one for this type");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofRecord(MethodHandles.lookup(), Boxes.class))
                .withMessageContaining("the type T cannot be resolved");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofRecord(MethodHandles.lookup(), RawList.class))
                .withMessageContaining("declare it as java.util.List<...>");
    }

    @Test
    void lookupThatCannotUseTheRecord_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Codec.ofRecord(MethodHandles.publicLookup(), Person.class))
                .withMessageContaining("cannot access the record dev.logkv.CodecTest$Person")
                .withMessageContaining("call MethodHandles.lookup() in a class that can");
    }

    @Test
    @SuppressWarnings({"NullAway", "NullOptional"}) // simulates a caller without null checking
    void nullInsteadOfAnEmptyOptional_isRefused() {
        var task = new Task2("a", 1, 0, false, List.of(), null, null);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NEW.encode(task))
                .withMessageContaining("component owner of ")
                .withMessageContaining("an Optional must not be null");
    }

    @Test
    @SuppressWarnings("NullAway") // the list's type does not declare nullable elements
    void lists_roundTripWithNulls_andCannotBeChanged() {
        Codec<List<String>> lists = Codec.ofList(Codec.ofString());
        List<String> list = Arrays.asList("a", null, "");

        List<String> decoded = lists.decode(lists.encode(list));

        assertThat(decoded).isEqualTo(list).isUnmodifiable();
        assertThat(lists.decode(lists.encode(List.of()))).isEmpty();
    }

    @Test
    void counter_roundTrips_andHasEightBytes() {
        for (long value : new long[] {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE}) {
            assertThat(Codec.ofLong().decode(Codec.ofLong().encode(value))).isEqualTo(value);
        }
        assertRefused(Codec.ofLong(), "01", "expected a long of 8 bytes, found 1 byte");
    }
}
