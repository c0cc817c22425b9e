package dev.logkv.server.search.index;

import dev.logkv.server.resp.Text;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.commons.codec.language.DoubleMetaphone;

/** How a term stands for the words of a text, or for tags. */
public enum Form {
    /** The word or tag itself. */
    WORD,
    /** The stem of the words that differ from their stem. */
    STEM,
    /** The {@linkplain #soundOf sound} of some words. */
    SOUND;

    /** As in Redis, shorter words have no sound. */
    private static final int SOUND_BYTES_MIN = 3;

    /** Returns whether a field has terms of this form. */
    public boolean isIn(Field field) {
        return switch (this) {
            case WORD -> true;
            case STEM -> !field.has(Field.Option.NOSTEM);
            case SOUND -> field.has(Field.Option.PHONETIC);
        };
    }

    /**
     * Returns a word's first Double Metaphone code, or an empty string. Stored indexes depend on
     * it.
     */
    public static String soundOf(String word) {
        String letters = new String(Text.bytes(word), StandardCharsets.UTF_8);
        return word.length() < SOUND_BYTES_MIN
                ? ""
                : Objects.requireNonNullElse(new DoubleMetaphone().doubleMetaphone(letters), "");
    }
}
