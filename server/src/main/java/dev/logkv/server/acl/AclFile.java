package dev.logkv.server.acl;

import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.FileRetry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and writes files in the syntax of Redis's {@code ACL SAVE}. */
public final class AclFile {

    /** The longest user name or rule argument: the most that an unauthenticated client can send. */
    static final int WORD_BYTES_MAX = 16 << 10;

    private static final int FILE_BYTES_MAX = 4 << 20;

    /** Characters that look like a space or like nothing, and would join two rules unnoticed. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}&&[^ \\t]]");

    private AclFile() {}

    /**
     * Returns the users of a file.
     *
     * @throws IllegalArgumentException if the file is malformed; the message names the file and the
     *     line
     * @throws UncheckedIOException if it cannot be read
     */
    public static List<User> read(Path file, CommandNames names) {
        return read(file, names, _ -> {});
    }

    /**
     * Returns the users of a file, and validates each.
     *
     * @param check may reject a user with an {@code IllegalArgumentException}, which is rethrown
     *     with the file name and line number
     */
    static List<User> read(Path file, CommandNames names, Consumer<User> check) {
        var users = new LinkedHashMap<String, User>();
        List<String> lines = text(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                User user = parse(lines.get(i).replaceFirst("^\ufeff", "").strip(), names);
                if (user != null) {
                    check.accept(user);
                    if (users.put(user.name(), user) != null) {
                        throw new IllegalArgumentException(
                                "the user '" + user.name() + "' is defined twice");
                    }
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        file + ", line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return List.copyOf(users.values());
    }

    /**
     * Replaces a file durably and atomically, with the same permissions. The old file's comments
     * are lost.
     *
     * @throws IllegalArgumentException if the new file would exceed the size limit for ACL files
     * @throws UncheckedIOException if it cannot be written
     */
    static void write(Path file, List<User> users) {
        String text =
                users.stream().map(user -> user.describe() + "\n").collect(Collectors.joining());
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > FILE_BYTES_MAX) {
            throw new IllegalArgumentException("the ACL file would be larger than 4 MiB");
        }
        try {
            replace(
                    Files.isSymbolicLink(file) && Files.exists(file)
                            ? file.toRealPath()
                            : file.toAbsolutePath(),
                    bytes);
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    /** Returns whether a name or a rule can be written to a file, and be read as the same word. */
    static boolean isWord(String text) {
        return text.matches("[^ \\t\ufffd]+") && !INVISIBLE.matcher(text).find();
    }

    private static void replace(Path file, byte[] bytes) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        boolean isPosix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        // createTempFile makes the file readable only by its owner, which protects the password
        // hashes.
        Path temporary = Files.createTempFile(directory, "users", ".tmp");
        try {
            Files.write(temporary, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (isPosix && Files.exists(file)) {
                Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(file));
            }
            FileRetry.move(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
        if (isPosix) { // Windows cannot open a directory
            try (FileChannel entries = FileChannel.open(directory)) {
                entries.force(true);
            }
        }
    }

    /** Returns the user that a line defines, or null for a blank line or a comment. */
    private static @Nullable User parse(String line, CommandNames names) {
        if (line.matches("#\\p{XDigit}{64}(\\s.*)?")) {
            throw new IllegalArgumentException(
                    "a password hash must be on the same line as its user");
        }
        if (line.isEmpty() || line.startsWith("#")) {
            return null;
        }
        if (line.contains("\ufffd") || line.contains("\0")) {
            throw new IllegalArgumentException("the text is not UTF-8; save the file as UTF-8");
        }
        Matcher invisible = INVISIBLE.matcher(line);
        if (invisible.find()) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "the line has the invisible character U+%04X; separate rules with spaces",
                            invisible.group().codePointAt(0)));
        }
        List<String> words = List.of(line.split("[ \t]+"));
        if (words.size() < 2 || !words.getFirst().equalsIgnoreCase("user")) {
            throw new IllegalArgumentException(
                    "a line must be 'user NAME RULE ...', or a comment that starts with #");
        }
        if (words.contains(">")) {
            throw new IllegalArgumentException(
                    "a password is empty; if a script has written the file, check that it can read its secret");
        }
        List<byte[]> rules =
                words.stream().skip(2).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
        return User.of(words.get(1), null, rules, names);
    }

    private static String text(Path file) {
        byte[] bytes = bytes(file);
        String start = Text.excerpt(bytes);
        Charset charset =
                start.startsWith("\u00ff\u00fe") || start.startsWith("\u00fe\u00ff")
                        ? StandardCharsets.UTF_16
                        : StandardCharsets.UTF_8;
        return new String(bytes, charset);
    }

    private static byte[] bytes(Path file) {
        // Reject pipes: ACL LOAD could not read a pipe again, and the read might never end. On
        // Windows, a deduplicated file is not regular either.
        boolean isPosix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (Files.isDirectory(file)
                || (isPosix && Files.exists(file) && !Files.isRegularFile(file))) {
            throw new IllegalArgumentException("the ACL file " + file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the ACL file " + file + " is larger than 4 MiB");
            }
            return bytes;
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    private static UncheckedIOException failure(String verb, Path file, IOException cause) {
        String reason =
                switch (cause) {
                    case NoSuchFileException _ -> "no such file";
                    case AccessDeniedException _ -> "permission denied";
                    default -> cause.getMessage();
                };
        return new UncheckedIOException(
                "cannot " + verb + " the ACL file " + file + ": " + reason, cause);
    }
}
