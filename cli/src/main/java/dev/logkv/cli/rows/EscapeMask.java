package dev.logkv.cli.rows;

import dev.logkv.cli.rows.CsvDialect.Quoting;

/**
 * Hides escaped characters, and line breaks that end no row, from the CSV parser, which knows no
 * escapes. The parser reads one character per byte, so a hidden character is moved above that
 * range. Not thread-safe.
 */
final class EscapeMask {

    private static final char HIDDEN = 0x100;

    private final CsvDialect dialect;

    /** The last character that the parser has received. */
    private char previous;

    EscapeMask(CsvDialect dialect) {
        this.dialect = dialect;
    }

    /** Masks the next part of the text in place. Does nothing if the dialect has no escapes. */
    void hide(char[] text, int from, int to) {
        for (int i = from; dialect.hasEscapes() && i < to; i++) {
            if (isText(text[i])) {
                text[i] = (char) (text[i] | HIDDEN);
            }
            previous = text[i];
        }
    }

    private boolean isText(char c) {
        if (previous == '\\') {
            // Quotes protect a CR, and the parser must count its line to resume after a bad quote.
            return c != '\r' || dialect.quoting() == Quoting.NONE;
        }
        return switch (dialect.rowEnd()) {
            case LF -> c == '\r';
            case CRLF -> c == '\n' && previous != '\r';
            case ANY -> false;
        };
    }

    /** Continues at the start of a row. */
    void reset() {
        previous = 0;
    }

    /** Unmasks a field in place, and returns the number of line feeds that were hidden in it. */
    static int reveal(char[] text, int from, int to) {
        int lineFeeds = 0;
        for (int i = from; i < to; i++) {
            lineFeeds += text[i] == (HIDDEN | '\n') ? 1 : 0;
            text[i] = (char) (text[i] & ~HIDDEN);
        }
        return lineFeeds;
    }
}
