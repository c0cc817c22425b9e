package dev.logkv;

import static dev.logkv.KeyCodecTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.lang.invoke.MethodHandles;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the encoding of composite keys and their prefixes. */
class TupleCodecTest {

    private record Visit(String user, Instant at) {}

    private record Place(int floor, String room) {}

    private record Stay(Place place, Visit visit) {}

    private record Loop(int number, Loop next) {}

    private record Tags(String name, List<String> tags) {}

    private record Nothing() {}

    private static final TupleCodec<List<Object>> PAIRS =
            KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofLong());

    private static final TupleCodec<Visit> VISITS =
            KeyCodec.ofRecord(
                    MethodHandles.lookup(),
                    Visit.class,
                    KeyCodec.ofString(),
                    KeyCodec.ofInstant().reversed());

    private static byte[] text(String first, String second) {
        return KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString())
                .encode(List.of(first, second));
    }

    @Test
    void partsOfText_areNeverConfused() {
        assertThat(Arrays.compareUnsigned(text("a", "b"), text("ab", ""))).isNegative();
        assertThat(Arrays.compareUnsigned(text("a", "\0"), text("a\0", ""))).isNegative();
        assertThat(text("", "a")).isNotEqualTo(text("a", ""));
    }

    @Test
    void prefix_findsTheKeysWithTheseFirstParts() {
        Range ada = Range.prefix(VISITS.prefix("ada"));

        assertThat(ada.contains(VISITS.encode(new Visit("ada", Instant.MIN)))).isTrue();
        assertThat(ada.contains(VISITS.encode(new Visit("ada", Instant.MAX)))).isTrue();
        assertThat(ada.contains(VISITS.encode(new Visit("adam", Instant.EPOCH)))).isFalse();
        assertThat(ada.contains(VISITS.encode(new Visit("ad", Instant.EPOCH)))).isFalse();
    }

    @Test
    void prefixOfNoPart_isEmpty_andOfAllParts_theKey() {
        assertThat(PAIRS.prefix()).isEmpty();
        assertThat(PAIRS.prefix("a", 1L)).isEqualTo(PAIRS.encode(List.of("a", 1L)));
    }

    @Test
    void prefixOfReversed_findsTheSameKeys() {
        TupleCodec<Visit> reversed = VISITS.reversed();
        Range ada = Range.prefix(reversed.prefix("ada"));

        assertThat(ada.contains(reversed.encode(new Visit("ada", Instant.EPOCH)))).isTrue();
        assertThat(ada.contains(reversed.encode(new Visit("adam", Instant.EPOCH)))).isFalse();
    }

    @Test
    void record_hasTheKeyOfItsParts() {
        TupleCodec<Place> places = KeyCodec.ofRecord(MethodHandles.lookup(), Place.class);

        assertThat(places.encode(new Place(3, "a")))
                .isEqualTo(
                        KeyCodec.ofTuple(KeyCodec.ofInt(), KeyCodec.ofString())
                                .encode(List.of(3, "a")));
    }

    @Test
    void recordOfRecords_roundTrips() {
        TupleCodec<Stay> stays = KeyCodec.ofRecord(MethodHandles.lookup(), Stay.class);
        var stay = new Stay(new Place(-1, "\0\1"), new Visit("", Instant.MAX));

        assertThat(stays.decode(stays.encode(stay))).isEqualTo(stay);
    }

    @Test
    void partsOfAnotherType_areRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PAIRS.prefix("a", 5))
                .withMessageContaining("part 2")
                .withMessageContaining("Integer")
                .withMessageContaining("Long");
    }

    @Test
    void wrongNumbersOfParts_areRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PAIRS.encode(List.of("a")))
                .withMessage("the key has 1 parts; expected 2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PAIRS.prefix("a", 1L, 2L))
                .withMessage("the prefix has 3 parts; must have at most 2");
        assertThatIllegalArgumentException()
                .isThrownBy(KeyCodec::ofTuple)
                .withMessage("a composite key must have at least 1 part");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyCodec.ofRecord(MethodHandles.lookup(), Nothing.class))
                .withMessage("a composite key must have at least 1 part");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        KeyCodec.ofRecord(MethodHandles.lookup(), Visit.class, KeyCodec.ofString()))
                .withMessageStartingWith("1 codecs for the 2 components of ");
    }

    @Test
    @SuppressWarnings("NullAway") // simulates a caller without null checking
    void nullParts_areRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VISITS.encode(new Visit("ada", null)))
                .withMessage(
                        "part 2 of a key is null; key parts must not be null, unless their codec is nullable()");
    }

    @Test
    void componentsWithoutOrder_areRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyCodec.ofRecord(MethodHandles.lookup(), Tags.class))
                .withMessageContaining("component tags of ")
                .withMessageContaining("no order-preserving codec for java.util.List");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyCodec.ofRecord(MethodHandles.lookup(), Loop.class))
                .withMessageContaining("component next of ");
    }

    @Test
    void malformedKeys_areRefusedWithTheirPart() {
        assertRefused(PAIRS, "61", "part 1 of a key: expected the terminator 00");
        assertRefused(PAIRS, "610300", "part 2 of a key: expected a long of 8 bytes, found 0");
        assertRefused(PAIRS, "6101", "part 1 of a key: expected 01 or 02 after the escape byte 01");
        assertRefused(
                PAIRS, "610103", "part 1 of a key: expected 01 or 02 after the escape byte 01");
        assertRefused(PAIRS, "6100800000000000000000", "expected nothing after part 2 of a key");
    }
}
