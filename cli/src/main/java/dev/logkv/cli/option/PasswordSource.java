package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the server's password. No message contains any part of it. */
public final class PasswordSource {

    public static final String VARIABLE = "LOGKV_PASSWORD";

    /** The maximum password size, which is the server's argument limit before authentication. */
    private static final int BYTES_MAX = 16 << 10;

    private record Slip(Pattern pattern, String problem) {}

    private static final List<Slip> SLIPS =
            List.of(
                    new Slip(Pattern.compile("^\\h"), "begins with a space or a tab"),
                    new Slip(Pattern.compile("\\h\\z"), "ends with a space or a tab"),
                    new Slip(
                            Pattern.compile("^\\h*[\"'\u2018-\u201f].*[\"'\u2018-\u201f]\\h*\\z"),
                            "is enclosed in quotes"),
                    new Slip(
                            Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}&&[^ \\t]]"),
                            "has an invisible character"));

    private PasswordSource() {}

    /** Returns the password in a file if one is given, or else in the environment, or null. */
    public static @Nullable String read(@Nullable Path file, Streams streams) throws IOException {
        return read(file, VARIABLE, streams);
    }

    /** Like {@link #read(Path, Streams)}, with another environment variable. */
    public static @Nullable String read(@Nullable Path file, String variable, Streams streams)
            throws IOException {
        if (file != null) {
            return ofFile(file, streams);
        }
        String password = ofText(variable, System.getenv(variable));
        warnOfSlip("the password in " + variable, password, streams);
        return password;
    }

    /**
     * Reads a password from a file that has exactly one non-blank line. Strips a byte order mark.
     * Surrounding spaces and quotes are kept, with a {@linkplain #warnOfSlip warning}.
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
        String text = KeyText.utf8(TextInput.toUtf8(content));
        if (text == null || text.contains("\0")) {
            throw bad(file, "is not Unicode text; save it as UTF-8");
        }
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        if (lines.isEmpty()) {
            throw bad(file, "is empty");
        }
        if (lines.size() > 1) {
            throw bad(file, "has more than one line");
        }
        warnOfSlip("the password in " + file, lines.getFirst(), streams);
        return lines.getFirst();
    }

    /**
     * Warns about characters that an editor or shell has probably added to a password, such as the
     * trailing space from Windows's {@code echo secret > file}. The characters are not removed,
     * because they may be intended.
     */
    public static void warnOfSlip(String subject, @Nullable String password, Streams streams) {
        if (password == null) {
            return;
        }
        for (Slip slip : SLIPS) {
            if (slip.pattern().matcher(password).find()) {
                streams.say(
                        subject
                                + " "
                                + slip.problem()
                                + "; a login needs exactly the same characters, so correct the password unless this is intended");
            }
        }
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
