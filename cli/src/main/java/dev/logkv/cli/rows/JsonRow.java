package dev.logkv.cli.rows;

import dev.logkv.cli.console.KeyText;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import tools.jackson.core.JsonToken;

/**
 * One JSON object of a file.
 *
 * @param json the object on one line, in UTF-8
 * @param members the members in their order
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record JsonRow(byte[] json, Map<String, Member> members) {

    /**
     * The value of a member. Methods throw {@link IllegalArgumentException} if it has another form.
     *
     * @param text the value as text; for an object or an array, its JSON
     */
    public record Member(JsonToken type, String text) {

        public boolean isString() {
            return type == JsonToken.VALUE_STRING;
        }

        public boolean isNull() {
            return type == JsonToken.VALUE_NULL;
        }

        /** Encodes the text as UTF-8, and rejects unpaired surrogates. */
        public byte[] bytes() {
            byte[] bytes = KeyText.bytes(text);
            if (bytes == null) {
                throw new IllegalArgumentException(
                        "an unpaired surrogate, which is not valid text");
            }
            return bytes;
        }

        /** Decodes hexadecimal digits. */
        public byte[] hexBytes(String name) {
            try {
                return HexFormat.of().parseHex(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        name + " is not hexadecimal: " + e.getMessage(), e);
            }
        }

        /** Parses an expiry time. */
        public Instant expiry(String name) {
            try {
                Instant expiry = Instant.parse(text);
                // A store keeps times as milliseconds since 1970, which cannot represent every
                // instant.
                return expiry.toEpochMilli() < 0 ? Instant.EPOCH : expiry;
            } catch (DateTimeException | ArithmeticException e) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a time; use one like 2030-12-01T10:15:00Z", e);
            }
        }
    }
}
