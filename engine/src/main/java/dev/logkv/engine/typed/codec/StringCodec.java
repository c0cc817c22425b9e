package dev.logkv.engine.typed.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.KeyCodec;
import java.util.Arrays;

/**
 * The strict UTF-8 codec. It rejects unpaired surrogates and malformed bytes instead of replacing
 * them.
 */
final class StringCodec implements KeyCodec<String> {

    private static final char REPLACEMENT = '\ufffd';

    @Override
    public byte[] encode(String value) {
        for (int at = 0; at < value.length(); at++) {
            if (Character.isSurrogate(value.charAt(at))) {
                if (!Character.isSupplementaryCodePoint(value.codePointAt(at))) {
                    throw new IllegalArgumentException(
                            "the string has an unpaired surrogate at index " + at);
                }
                at++;
            }
        }
        return value.getBytes(UTF_8);
    }

    @Override
    public String decode(byte[] bytes) {
        String value = new String(bytes, UTF_8);
        // U+FFFD marks malformed bytes but is also a valid character; re-encoding tells which.
        if (value.indexOf(REPLACEMENT) >= 0 && !Arrays.equals(value.getBytes(UTF_8), bytes)) {
            throw Malformed.bytes("text in UTF-8", bytes);
        }
        return value;
    }
}
