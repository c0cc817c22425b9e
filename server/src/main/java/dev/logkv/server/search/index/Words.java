package dev.logkv.server.search.index;

import dev.logkv.server.resp.Text;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/** Splits text into words. Documents and queries use the same rules. */
public final class Words {
    /** Redis's default stop words. Stored indexes depend on them: never change. */
    public static final Set<String> STOP_WORDS =
            Set.of(
                    "a is the an and are as at be but by for if in into it no not of on or such that their then there these they this to was will with"
                            .split(" "));

    private Words() {}

    /** Returns whether a byte belongs to a word. All bytes outside ASCII do. */
    public static boolean isLetter(int character) {
        return character >= 0x80 || character == '_' || Character.isLetterOrDigit(character);
    }

    /** Visits the words of a text in lower case. A backslash makes the next byte a letter. */
    public static void forEach(String text, Consumer<String> visitor) {
        locate(text, (word, _, _) -> visitor.accept(word));
    }

    /** Receives a word in lower case, and the range of the text that it comes from. */
    public interface Visitor {
        void visit(String word, int from, int to);
    }

    /** Like {@link #forEach}, with the place of each word. */
    public static void locate(String text, Visitor visitor) {
        var word = new StringBuilder();
        for (int i = 0, from = 0; i <= text.length(); i++) {
            char character = i < text.length() ? text.charAt(i) : ' ';
            from = word.isEmpty() ? i : from;
            if (character == '\\' && i + 1 < text.length()) {
                word.append(text.charAt(++i));
            } else if (isLetter(character)) {
                word.append(character);
            } else if (!word.isEmpty()) {
                visitor.visit(lowerCase(word.toString()), from, i);
                word.setLength(0);
            }
        }
    }

    /** Converts UTF-8 to lower case. In other bytes, only the ASCII letters change. */
    public static String lowerCase(String text) {
        boolean isAscii = true;
        for (int i = 0; i < text.length(); i++) {
            isAscii &= text.charAt(i) < 0x80;
        }
        if (isAscii) {
            return text.toLowerCase(Locale.ROOT);
        }
        byte[] bytes = Text.bytes(text);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
                bytes[i] = (byte) (bytes[i] + 'a' - 'A');
            }
        }
        String ascii = Text.of(bytes);
        String decoded = new String(bytes, StandardCharsets.UTF_8);
        return Text.utf8(decoded).equals(ascii)
                ? Text.utf8(decoded.toLowerCase(Locale.ROOT))
                : ascii;
    }
}
