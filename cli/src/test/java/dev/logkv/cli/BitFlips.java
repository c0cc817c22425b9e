package dev.logkv.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Corrupts files for tests. */
public final class BitFlips {

    private BitFlips() {}

    public static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
