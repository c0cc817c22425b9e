package dev.logkv.cli.console;

import java.io.CharArrayWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.commons.io.output.WriterOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Standard output or error on Windows, which takes UTF-8. A file or a pipe gets the bytes
 * unchanged. A console gets characters, because it would interpret bytes in its code page.
 * Thread-safe.
 */
final class WindowsOutput extends OutputStream {

    /** A console that shows UTF-16 text. */
    @FunctionalInterface
    interface Console {
        void write(char[] text) throws IOException;
    }

    private final OutputStream bytes;
    private final Supplier<@Nullable Console> finder;
    private final CharArrayWriter characters = new CharArrayWriter();
    private @Nullable OutputStream decoder;

    private boolean hasSearched;
    private @Nullable Console console;

    /**
     * @param finder returns the stream's console, or null if it is redirected. Linking native
     *     functions is slow, so it is called only at the first byte that is not ASCII
     */
    WindowsOutput(OutputStream bytes, Supplier<@Nullable Console> finder) {
        this.bytes = bytes;
        this.finder = finder;
    }

    /** Wraps the stream {@link WindowsConsole#OUTPUT} or {@link WindowsConsole#ERROR}. */
    static OutputStream of(OutputStream bytes, int stream) {
        return new WindowsOutput(bytes, () -> consoleOf(stream));
    }

    private static @Nullable Console consoleOf(int stream) {
        WindowsConsole found = WindowsConsole.of(stream);
        return found == null ? null : found::write;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] text, int offset, int length) throws IOException {
        for (int i = offset; !hasSearched && i < offset + length; i++) {
            if (text[i] < 0) {
                hasSearched = true;
                console = finder.get();
            }
        }
        if (console == null) {
            bytes.write(text, offset, length);
        } else {
            if (decoder == null) {
                decoder =
                        WriterOutputStream.builder()
                                .setWriter(characters)
                                .setCharsetDecoder(
                                        StandardCharsets.UTF_8
                                                .newDecoder()
                                                .onMalformedInput(CodingErrorAction.REPLACE))
                                .setWriteImmediately(true)
                                .get();
            }
            characters.reset();
            decoder.write(text, offset, length);
            console.write(characters.toCharArray());
        }
    }
}
