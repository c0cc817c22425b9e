package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes <i>terms</i>. The key of an index's posting is a term, which names a field and a value,
 * followed by the number of a document. On disk: never change.
 */
public final class Heads {
    // The first byte of a key. 0 is for the keys' names; see IndexStore.
    private static final char WORD = 1;
    private static final char STEM = 2;
    private static final char NUMBER = 3;
    private static final char MISSING = 4;
    private static final char VECTOR = 5;
    private static final char CODES = 6;
    private static final char SOUND = 7;

    /** The length of the kind and the field's number. */
    private static final int START_CHARS = 3;

    private Heads() {}

    /** Returns the term of a tag, or of a word of a text. */
    public static String word(Field field, String word) {
        return wordsFrom(field, word) + '\0';
    }

    /** Returns the start of the terms of all tags or words with a prefix. */
    public static String wordsFrom(Field field, String prefix) {
        return start(WORD, field) + escape(prefix);
    }

    /** Returns the term of a word, a stem or a sound. */
    public static String of(Form form, Field field, String text) {
        char kind =
                switch (form) {
                    case WORD -> WORD;
                    case STEM -> STEM;
                    case SOUND -> SOUND;
                };
        return start(kind, field) + escape(text) + '\0';
    }

    /** Returns a term without its field, which is then equal for the same word in all fields. */
    static String withoutField(String head) {
        return head.charAt(0) + head.substring(START_CHARS);
    }

    static boolean isStem(String head) {
        return head.charAt(0) == STEM;
    }

    /** Returns the term of a number. These terms sort like their numbers. */
    public static String number(Field field, double number) {
        long bits = Double.doubleToLongBits(number + 0.0); // the addition turns -0 into 0
        return start(NUMBER, field)
                + Text.of(Bytes.ofLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE));
    }

    /** Returns the number of a term or of a posting's key, or NaN if it is of another kind. */
    public static double numberOf(byte[] head) {
        if (head[0] != NUMBER) {
            return Double.NaN;
        }
        long bits = ByteBuffer.wrap(head).getLong(START_CHARS);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    /**
     * Returns the tag or word of a term, {@linkplain Names shortened} if it is long, or null if it
     * has none.
     */
    public static @Nullable String wordOf(String head) {
        return head.charAt(0) != WORD
                ? null
                : head.substring(START_CHARS, head.length() - 1)
                        .replace("\1\1", "\0")
                        .replace("\1\2", "\1");
    }

    /** Returns the number of the field in a posting's key. */
    public static int fieldOf(byte[] key) {
        return (key[1] & 0xff) << 8 | (key[2] & 0xff);
    }

    public static String missing(Field field) {
        return start(MISSING, field);
    }

    public static String vector(Field field) {
        return start(VECTOR, field);
    }

    static String codes(Field field) {
        return start(CODES, field);
    }

    private static String start(char kind, Field field) {
        return Text.of(
                new byte[] {(byte) kind, (byte) (field.number() >> 8), (byte) field.number()});
    }

    /** Shortens a long word, and replaces the byte that ends a term. */
    private static String escape(String word) {
        String stored =
                Names.isLong(word.length()) ? Text.of(Names.stored(Text.bytes(word))) : word;
        return stored.replace("\1", "\1\2").replace("\0", "\1\1");
    }
}
