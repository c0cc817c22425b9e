package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.invoke.MethodHandles;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Values written by one version of a record and read by another. */
class NamedRecordCodecTest {

    private record Size(long width, long height) {}

    private static final Size SIZE = new Size(3, 4);

    private static <T extends Record> Codec<T> codec(Class<T> type) {
        return Codec.ofNamedRecord(MethodHandles.lookup(), type);
    }

    private static <T extends Record> byte[] encode(Class<T> type, Record value) {
        return codec(type).encode(type.cast(value));
    }

    private static void assertRead(Record stored, Record expected) {
        assertThat(codec(expected.getClass()).decode(encode(stored.getClass(), stored)))
                .isEqualTo(expected);
    }

    private static void assertRefused(Record stored, Class<? extends Record> type, String reason) {
        byte[] bytes = encode(stored.getClass(), stored);
        Codec<?> codec = codec(type);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(bytes))
                .withMessageContaining(reason);
    }

    @Test
    void decode_movedAndAddedComponents_areReadByName() {
        record Moved(long height, long width) {}
        record Added(
                long depth,
                long width,
                List<String> tags,
                Optional<UUID> id,
                @Nullable String note,
                long height) {}
        assertRead(SIZE, new Moved(4, 3));
        assertRead(SIZE, new Added(0, 3, List.of(), Optional.empty(), null, 4));
    }

    @Test
    void decode_renamedOrRemovedComponent_isRefusedUnlessDeclared() {
        record Undeclared(long breadth, long height) {}
        record Renamed(@FormerNames({"w", "width"}) long breadth, long height) {}
        record Joined(@FormerNames("width") long height) {}
        @RemovedComponents("height")
        record Removed(long width) {}
        assertRefused(SIZE, Undeclared.class, "component 'width'");
        assertRefused(SIZE, Joined.class, "once");
        assertRead(SIZE, new Renamed(3, 4));
        assertRead(new Renamed(3, 4), new Undeclared(3, 4));
        assertRead(SIZE, new Removed(3));
    }

    @Test
    void ofNamedRecord_reusedName_isRefused() {
        record Former(@FormerNames("b") long a, long b) {}
        @RemovedComponents("a")
        record Removed(long a) {}
        assertThatThrownBy(() -> codec(Former.class)).hasMessageContaining("'b' twice");
        assertThatThrownBy(() -> codec(Removed.class)).hasMessageContaining("'a' twice");
    }

    @Test
    void decode_retypedComponent_isRefused() {
        record Real(double width, long height) {}
        record Longs(List<Long> all) {}
        record Doubles(List<Double> all) {}
        assertRefused(SIZE, Real.class, "stored as Long, declared as Double");
        assertRefused(new Longs(List.of(1L)), Doubles.class, "stored as List<Long>");
        var custom =
                Codec.ofNamedRecord(
                        MethodHandles.lookup(), Size.class, Map.of(long.class, Codec.ofLong()));
        assertThat(custom.decode(custom.encode(SIZE))).isEqualTo(SIZE);
        assertThatThrownBy(() -> custom.decode(encode(Size.class, SIZE)))
                .hasMessageContaining("Long with a custom codec");
    }

    @Test
    void decode_boxedOrOptionalComponent_hasTheSameType() {
        record Boxed(Long width, Optional<Long> height) {}
        assertRead(SIZE, new Boxed(3L, Optional.of(4L)));
        assertRefused(
                new Boxed(3L, Optional.empty()), Size.class, "rejected the stored components");
    }

    @Test
    void decode_nestedAndRecursiveRecords_followTheSameRules() {
        record Moved(long height, long width) {}
        record Real(double width, long height) {}
        record Tree(Size size, List<Tree> children) {}
        record MovedTree(List<MovedTree> children, Moved size) {}
        record RealTree(Real size, List<RealTree> children) {}
        Tree tree = new Tree(SIZE, List.of(new Tree(new Size(1, 2), List.of())));
        assertRead(
                tree,
                new MovedTree(List.of(new MovedTree(List.of(), new Moved(2, 1))), new Moved(4, 3)));
        assertRefused(tree, RealTree.class, "component width");
    }

    @Test
    void decode_changedEnum_isReadByConstantName() {
        enum Old {
            RED,
            GREEN
        }
        enum New {
            BLUE,
            RED
        }
        record Before(Old color) {}
        record After(New color) {}
        record Text(String color) {}
        assertRead(new Before(Old.RED), new After(New.RED));
        assertRefused(new Before(Old.GREEN), After.class, "GREEN");
        assertRefused(new Before(Old.RED), Text.class, "stored as Enum");
    }

    @Test
    void decode_bytesOfTheOtherRecordCodec_areRefused() {
        Codec<Size> positional = Codec.ofRecord(MethodHandles.lookup(), Size.class);
        assertThatThrownBy(() -> codec(Size.class).decode(positional.encode(SIZE)))
                .hasMessageContaining("Codec.ofRecord");
        assertThatThrownBy(() -> positional.decode(encode(Size.class, SIZE)))
                .hasMessageContaining("Codec.ofNamedRecord");
    }

    @Test
    void decode_truncatedOrChangedBytes_areRefusedOrAnotherValidValue() {
        Codec<Size> codec = codec(Size.class);
        byte[] bytes = codec.encode(SIZE);
        for (int i = 0; i < bytes.length; i++) {
            byte[] cut = Arrays.copyOf(bytes, i);
            assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(cut));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] changed = bytes.clone();
                changed[i] ^= (byte) (1 << bit);
                try {
                    assertThat(codec.encode(codec.decode(changed))).isEqualTo(changed);
                } catch (IllegalArgumentException e) {
                    assertThat(e.getMessage()).isNotBlank();
                }
            }
        }
    }
}
