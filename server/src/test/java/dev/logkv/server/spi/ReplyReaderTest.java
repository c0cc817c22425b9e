package dev.logkv.server.spi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the decoder of replies, on a buffer and on streams that arrive in parts. */
class ReplyReaderTest {

    @Test
    void next_everyType_yieldsItsValue() {
        String large = "x\r\n".repeat(30_000);
        var cases = new LinkedHashMap<String, String>();
        cases.put("+OK", "STATUS OK");
        cases.put("+", "STATUS ");
        cases.put("-ERR no", "ERROR ERR no");
        cases.put(":0", "INTEGER 0");
        cases.put(":" + Long.MIN_VALUE, "INTEGER " + Long.MIN_VALUE);
        cases.put(":" + Long.MAX_VALUE, "INTEGER " + Long.MAX_VALUE);
        cases.put("$0\r\n", "BULK ");
        cases.put("$90000\r\n" + large, "BULK " + large);
        cases.put("$-1", "NIL");
        cases.put("*-1", "NIL");
        cases.put("_", "NULL");
        cases.put("*2", "ARRAY 2");
        cases.put("%1", "MAP 1");
        cases.put("~0", "SET 0");
        cases.put("#t", "BOOLEAN t");
        cases.put(",-inf", "DOUBLE -inf");
        cases.put("(123", "BIG_NUMBER 123");
        cases.put("=5\r\ntxt:a", "VERBATIM txt:a");

        for (ReplyReader reader : readers(String.join("\r\n", cases.keySet()) + "\r\n")) {
            cases.values().forEach(expected -> assertThat(describe(reader)).isEqualTo(expected));
            assertThatThrownBy(reader::next).hasCauseInstanceOf(EOFException.class);
        }
    }

    @Test
    void next_malformedLine_failsAndKeepsIt() {
        for (String line :
                List.of(
                        "",
                        "HTTP/1.1 400 Bad Request",
                        ":",
                        ":-",
                        ":1x",
                        ":9223372036854775808",
                        ":-9223372036854775809",
                        "*-2",
                        "$1073741825")) {
            for (ReplyReader reader : readers(line + "\r\n")) {
                assertThatThrownBy(reader::next, line).isInstanceOf(IllegalArgumentException.class);
                assertThat(reader.text(ISO_8859_1)).isEqualTo(line);
            }
        }
    }

    @Test
    void next_stringOfAnotherLength_fails() {
        for (ReplyReader reader : readers("$1\r\nabc\r\n")) {
            assertThatThrownBy(reader::next).isInstanceOf(IllegalArgumentException.class);
        }
        for (ReplyReader reader : readers("$1073741824\r\nabc\r\n")) {
            assertThatThrownBy(reader::next).hasCauseInstanceOf(EOFException.class);
        }
    }

    @Test
    void next_longLine_isRefusedOnlyFromAStream() {
        List<ReplyReader> readers = readers("+" + "x".repeat(70_000) + "\r\n");

        assertThat(describe(readers.getFirst())).hasSize("STATUS ".length() + 70_000);
        assertThatThrownBy(readers.getLast()::next).isInstanceOf(IllegalArgumentException.class);
    }

    private static String describe(ReplyReader reader) {
        ReplyReader.Type type = reader.next();
        return switch (type) {
            case NIL, NULL -> type.name();
            case INTEGER, ARRAY, MAP, SET -> type + " " + reader.number();
            default -> type + " " + ISO_8859_1.decode(reader.content());
        };
    }

    /** Returns readers of a slice of a buffer, and of streams with short and with long reads. */
    private static List<ReplyReader> readers(String input) {
        byte[] padded = ("?" + input + "?").getBytes(ISO_8859_1);
        return List.of(
                new ReplyReader(ByteBuffer.wrap(padded).slice(1, input.length())),
                inPieces(input, 1),
                inPieces(input, Integer.MAX_VALUE));
    }

    private static ReplyReader inPieces(String input, int pieceBytes) {
        return new ReplyReader(
                new ByteArrayInputStream(input.getBytes(ISO_8859_1)) {
                    @Override
                    public synchronized int read(byte[] target, int from, int count) {
                        return super.read(target, from, Math.min(count, pieceBytes));
                    }
                });
    }
}
