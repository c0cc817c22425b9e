package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams of several members, from a pipe that returns a given number of bytes per read. */
class GzipInputTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 19, 30, 1_000})
    void read_ofAPipeThatSeemsEmpty_returnsEveryMember(int readBytes) throws IOException {
        assertThat(read(members("one", "", "two", "three", ""), readBytes))
                .isEqualTo("onetwothree");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 19, 30, 1_000})
    void read_ofATruncatedLaterMember_fails(int readBytes) throws IOException {
        byte[] both = members("one", "two");

        for (int length = members("one").length + 1; length < both.length; length++) {
            assertFails(Arrays.copyOf(both, length), readBytes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 19, 30, 1_000})
    void read_ofOtherDataAfterAMember_fails(int readBytes) throws IOException {
        for (String other : new String[] {"\n", "\0\0x", "<html>404 Not Found</html>"}) {
            var stream = new ByteArrayOutputStream();
            stream.write(members("one"));
            stream.write(other.getBytes(UTF_8));
            assertFails(stream.toByteArray(), readBytes);

            stream.write(members("two"));
            assertFails(stream.toByteArray(), readBytes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 19, 30, 1_000})
    void read_ofZerosAfterTheLastMember_ignoresThem(int readBytes) throws IOException {
        byte[] both = members("one", "two");

        assertThat(read(Arrays.copyOf(both, both.length + 512), readBytes)).isEqualTo("onetwo");
    }

    private static void assertFails(byte[] stream, int readBytes) {
        assertThatThrownBy(() -> read(stream, readBytes), "%s bytes", stream.length)
                .isInstanceOfAny(EOFException.class, ZipException.class);
    }

    private static String read(byte[] stream, int readBytes) throws IOException {
        var pipe =
                new ByteArrayInputStream(stream) {
                    @Override
                    public synchronized int available() {
                        return 0;
                    }

                    @Override
                    public synchronized int read(byte[] target, int offset, int length) {
                        return super.read(target, offset, Math.min(length, readBytes));
                    }
                };
        try (InputStream text = TextInput.of(pipe, null).utf8()) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }

    private static byte[] members(String... texts) throws IOException {
        var stream = new ByteArrayOutputStream();
        for (String text : texts) {
            try (var member = new GZIPOutputStream(stream)) {
                member.write(text.getBytes(UTF_8));
            }
        }
        return stream.toByteArray();
    }
}
