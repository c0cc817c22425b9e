package dev.logkv.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.cli.console.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the fast row parser with the JSON library. */
@Tag("text")
class ColumnCutterTest {

    private static final int ROWS = Effort.of(4_000, 20_000);

    private static final List<String> PARTS =
            List.of(
                    "a",
                    "b",
                    "\"",
                    "\\",
                    "\\u001f",
                    "\\u000A",
                    "\\u001G",
                    "\n",
                    "\t",
                    "\0",
                    "\u001f",
                    "\u007f",
                    "/",
                    ",",
                    ":",
                    "{",
                    "}",
                    "\u00fc",
                    "\u20ac",
                    "\ud83d\ude00",
                    "\\N");

    private final Random random = new Random(Effort.seed(7));
    private final ColumnCutter cutter = new ColumnCutter();

    @Test
    void lines_areCutAsTheLibraryDoes() {
        for (int i = 0; i < ROWS / 4; i++) {
            List<String> names = texts(random.nextInt(5)).stream().distinct().toList();
            byte[] value = Columns.encode(names, texts(names.size()));

            assertThat(cut(value)).isNotNull().isEqualTo(Columns.decode(value));
        }
    }

    @Test
    void changedLines_areRefusedOrCutAsTheLibraryDoes() {
        for (int i = 0; i < ROWS; i++) {
            byte[] value = Columns.encode(List.of("a", text()), texts(2));
            value[random.nextInt(value.length)] =
                    random.nextBoolean()
                            ? (byte) random.nextInt()
                            : value[random.nextInt(value.length)];

            assertThat(cut(value)).as(KeyText.show(value, false)).isEqualTo(Columns.decode(value));
        }
    }

    @Test
    void textThatMarksAMissingColumn_isNoRow() {
        assertThat(cut("{\"a\":\"\\\\N\"}".getBytes(StandardCharsets.UTF_8))).isNull();
    }

    private @Nullable Columns cut(byte[] value) {
        if (!cutter.cut(value)) {
            return null;
        }
        List<String> names = cutter.names();
        return new Columns(names, IntStream.range(0, names.size()).mapToObj(cutter::text).toList());
    }

    private List<String> texts(int count) {
        var texts = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            texts.add(text());
        }
        return texts;
    }

    private String text() {
        var text = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            text.append(PARTS.get(random.nextInt(PARTS.size())));
        }
        return new String(text.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
