package dev.logkv.encryption;

import dev.logkv.BackupCipher;
import dev.logkv.BackupCipherProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the files of {@link BackupCipher#ofKeyFile}. Error messages never include their content.
 */
public final class KeyFiles implements BackupCipherProvider {
    private static final int BYTES_MAX = 64 << 10;
    private static final String ADVICE =
            "; a key is 64 hexadecimal digits, as from 'openssl rand -hex 32'";

    /**
     * Matches a key in hexadecimal. Quotes are allowed, since some shells write them to the file.
     */
    private static final Pattern KEY = Pattern.compile("[\"']?([0-9a-fA-F]{64})[\"']?");

    /** For the service loader. */
    public KeyFiles() {}

    @Override
    public BackupCipher read(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX + 1);
        }
        if (content.length > BYTES_MAX) {
            throw new IllegalArgumentException(file + " is larger than 64 KiB" + ADVICE);
        }
        List<String> lines =
                decode(content)
                        .lines()
                        .map(line -> line.replaceAll("\\p{Cf}", "").replaceAll("\\h", " ").strip())
                        .toList();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher key = KEY.matcher(line);
            if (key.matches()) {
                keys.add(HexFormat.of().parseHex(key.group(1)));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + " of " + file + " is not a key" + ADVICE);
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(file + " has no key" + ADVICE);
        }
        return new TinkCipher(keys);
    }

    /**
     * Decodes a key file as UTF-8 or UTF-16, which Windows PowerShell uses for redirected output.
     * Keys are ASCII, so removing the zero characters also handles UTF-16 without a byte order
     * mark.
     */
    private static String decode(byte[] content) {
        String bytes = new String(content, StandardCharsets.ISO_8859_1);
        boolean isMarked = bytes.startsWith("\u00ff\u00fe") || bytes.startsWith("\u00fe\u00ff");
        return new String(content, isMarked ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replace("\0", "");
    }
}
