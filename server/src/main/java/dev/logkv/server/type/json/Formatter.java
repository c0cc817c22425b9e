package dev.logkv.server.type.json;

import java.util.Arrays;
import java.util.function.Consumer;

/** Inserts line breaks, indentation and spaces into compact text that passes through in parts. */
final class Formatter implements Consumer<byte[]> {

    /** The texts for each level of a line, before each line, and after each colon. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Style(byte[] indent, byte[] newline, byte[] space) {
        boolean isCompact() {
            return indent.length == 0 && newline.length == 0 && space.length == 0;
        }
    }

    private final Style style;
    private final Consumer<byte[]> sink;
    private final Work work;
    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    /** The previous byte outside a string. */
    private byte previous;

    Formatter(Style style, Consumer<byte[]> sink, Work work) {
        this.style = style;
        this.sink = sink;
        this.work = work;
    }

    @Override
    public void accept(byte[] part) {
        int passed = 0;
        for (int i = 0; i < part.length; i++) {
            byte character = part[i];
            if (isInString) {
                isInString = isEscaped || character != '"';
                isEscaped = !isEscaped && character == '\\';
                continue;
            }
            depth -= JsonText.isClosing(character) ? 1 : 0;
            // An empty container stays on one line.
            boolean breaks =
                    previous == ','
                            || JsonText.isOpening(previous) != JsonText.isClosing(character);
            if (breaks || previous == ':') {
                sink.accept(Arrays.copyOfRange(part, passed, i));
                passed = i;
                insert(breaks ? style.newline() : style.space(), 1);
                insert(style.indent(), breaks ? depth : 0);
            }
            depth += JsonText.isOpening(character) ? 1 : 0;
            isInString = character == '"';
            previous = character;
        }
        sink.accept(Arrays.copyOfRange(part, passed, part.length));
    }

    private void insert(byte[] text, int times) {
        work.visit((long) text.length * times);
        for (int i = 0; i < times && text.length > 0; i++) {
            sink.accept(text);
        }
    }
}
