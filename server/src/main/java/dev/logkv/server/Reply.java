package dev.logkv.server;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a command that the application runs in-process, for example through a {@link
 * Session}. Its variants are the RESP2 reply types.
 */
public sealed interface Reply {

    /** A short confirmation, such as {@code OK}. */
    record Status(String text) implements Reply {}

    /** An error inside the reply to {@code EXEC}. Other errors throw {@link ReplyException}. */
    record Failure(String message) implements Reply {}

    /** An integer. */
    record Int(long value) implements Reply {}

    /** A binary string. The array belongs to the caller. */
    @SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString use the content
    record Bulk(byte[] bytes) implements Reply {

        /** Returns the string, decoded as UTF-8. */
        public String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bulk that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "Bulk[" + text() + "]";
        }
    }

    /** An array of replies. */
    record Array(List<Reply> elements) implements Reply {}

    /** The absence of a value. */
    record Nil() implements Reply {}
}
