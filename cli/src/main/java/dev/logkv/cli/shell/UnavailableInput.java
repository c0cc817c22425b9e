package dev.logkv.cli.shell;

import java.io.IOException;
import java.io.InputStream;

/**
 * The standard input of commands in the shell. Every read fails, because the shell itself reads the
 * real input.
 */
final class UnavailableInput extends InputStream {

    @Override
    public int read() throws IOException {
        throw taken();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        throw taken();
    }

    private static IOException taken() {
        return new IOException(
                "standard input is read by the shell; give a value or a file instead");
    }
}
