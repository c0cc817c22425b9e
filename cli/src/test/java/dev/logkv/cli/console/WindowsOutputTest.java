package dev.logkv.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class WindowsOutputTest {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final StringBuilder console = new StringBuilder();

    @Test
    void write_toConsoleByteByByte_showsWholeCharacters() throws IOException {
        var output = new WindowsOutput(bytes, () -> console::append);
        for (byte b : "café 日本 😀".getBytes(UTF_8)) {
            output.write(b);
        }
        output.write(new byte[] {(byte) 0xff, '!'});
        assertThat(bytes.toString(UTF_8)).isEqualTo("caf");
        assertThat(console).hasToString("é 日本 😀\ufffd!");
    }

    @Test
    void write_redirected_keepsEveryByte() throws IOException {
        byte[] binary = {'a', (byte) 0xc3, (byte) 0xa9, (byte) 0xff, '\n'};
        new WindowsOutput(bytes, () -> null).write(binary);
        assertThat(bytes.toByteArray()).isEqualTo(binary);
    }
}
