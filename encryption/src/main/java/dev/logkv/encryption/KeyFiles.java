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

/** Reads the files of {@link BackupCipher#ofKeyFile}. No message repeats their content. */
public final class KeyFiles implements BackupCipherProvider {
    private static final int BYTES_MAX = 64 << 10;
    private static final String ADVICE =
            "; a key is 64 hexadecimal digits, as from 'openssl rand -hex 32'";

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
                new String(content, StandardCharsets.UTF_8)
                        .replace("\ufeff", "")
                        .lines()
                        .map(String::strip)
                        .toList();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("[0-9a-fA-F]{64}")) {
                keys.add(HexFormat.of().parseHex(line));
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
}
