package dev.logkv.server.testing;

import dev.logkv.server.keyspace.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Writes ACL files. */
public final class AclFiles {
    private AclFiles() {}

    /**
     * Writes or replaces {@code users.acl} in a directory. {@code #(word)} stands for the hash of a
     * password.
     */
    public static Path write(Path directory, String text) {
        String hashed =
                Pattern.compile("#\\((\\S+?)\\)")
                        .matcher(text)
                        .replaceAll(password -> "#" + hash(password.group(1)));
        try {
            return Files.writeString(directory.resolve("users.acl"), hashed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static String hash(String password) {
        return HexFormat.of().formatHex(Names.sha256(password.getBytes(StandardCharsets.UTF_8)));
    }
}
