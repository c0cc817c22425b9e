package dev.logkv.cli.record;

import java.util.List;

/** The spellings of a column or member name, which select text or hexadecimal content. */
public final class BytesName {

    public static final String KEY = "key";
    public static final String VALUE = "value";
    public static final String SNAKE_HEX = "_hex";
    public static final String CAMEL_HEX = "Hex";

    private BytesName() {}

    /** Returns {@code name} for text, then {@code name_hex} and {@code nameHex}. */
    public static List<String> spellings(String name) {
        return List.of(name, name + SNAKE_HEX, name + CAMEL_HEX);
    }
}
