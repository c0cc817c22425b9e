package dev.logkv.build;

import java.nio.charset.StandardCharsets;

/** Turns the strings of a test into keys and values. */
public final class Utf8 {

    private Utf8() {}

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
