package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the server's password. No message contains any part of it. */
public final class PasswordSource {

    public static final String VARIABLE = "LOGKV_PASSWORD";

    /** The server accepts no longer argument from a client that has not authenticated. */
    private static final int BYTES_MAX = 16 << 10;

    private PasswordSource() {}

    /** Returns the password in a file if one is given, or else in the environment, or null. */
    public static @Nullable String read(@Nullable Path file, Streams streams) throws IOException {
        return read(file, VARIABLE, streams);
    }

    /** Like {@link #read(Path, Streams)}, with another environment variable. */
    public static @Nullable String read(@Nullable Path file, String variable, Streams streams)
            throws IOException {
        return file != null ? ofFile(file, streams) : ofText(variable, System.getenv(variable));
    }

    /**
     * Returns the password in a file, without a byte order mark and final line breaks. Spaces are
     * part of it.
     */
    public static String ofFile(Path path, Streams streams) throws IOException {
        var file = new InputFile(path);
        file.bytes(); // checks that it exists
        byte[] content;
        try (InputStream in = file.open(streams)) {
            content = in.readNBytes(BYTES_MAX + 1);
        }
        if (content.length > BYTES_MAX) {
            throw bad(file, "is larger than 16 KiB");
        }
        String text = KeyText.utf8(content);
        if (text == null || text.contains("\0")) {
            throw bad(file, "is not UTF-8 text");
        }
        String password = text.replaceFirst("^\ufeff", "").replaceFirst("[\r\n]+\\z", "");
        if (password.isBlank()) {
            throw bad(file, "is empty");
        }
        if (password.lines().count() > 1) {
            throw bad(file, "has more than one line");
        }
        return password;
    }

    /** Returns the password in the value of {@link #VARIABLE}, or null if that is not set. */
    public static @Nullable String ofVariable(@Nullable String value) {
        return ofText(VARIABLE, value);
    }

    /** Hides the user and the password of a URL in text that repeats an argument. */
    public static String hiddenInUrl(String text) {
        return text.replaceFirst("(?s)://.*@", "://...@");
    }

    /** Checks a password that is given as text; messages call it {@code subject}. */
    public static @Nullable String ofText(String subject, @Nullable String value) {
        if (value != null && value.isBlank()) {
            // Probably a secret that failed to load, so it must not mean "no password".
            throw CommandFailure.usage(subject + " is empty; set a password, or unset it");
        }
        if (value != null && value.contains("\ufffd")) {
            throw CommandFailure.usage(
                    subject + " has characters that the locale cannot decode; use a password file");
        }
        if (value != null && value.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw CommandFailure.usage(subject + " is larger than 16 KiB");
        }
        return value == null ? null : value.replaceFirst("[\r\n]+\\z", "");
    }

    private static CommandFailure bad(InputFile file, String problem) {
        return CommandFailure.badInput("the password file " + file + " " + problem);
    }
}
