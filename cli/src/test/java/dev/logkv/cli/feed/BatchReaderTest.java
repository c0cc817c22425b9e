package dev.logkv.cli.feed;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Change;
import dev.logkv.Range;
import dev.logkv.cli.record.BadRecordException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the parser of the JSON lines that describe batches, including its error messages. */
@Tag("text")
class BatchReaderTest {

    @Test
    void put_hasTextOrHexadecimalDigits_andATime() throws Exception {
        List<BatchLine> lines =
                read(
                        """
                        {"op":"put","bucket":"b","key":"\u00fc","value":""}
                        {"valueHex":"FF","keyHex":"","op":"put","expires":"2030-12-01T11:15:00+01:00"}
                        """);

        assertThat(lines)
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(
                        put("b", bytes("\u00fc"), bytes(""), null),
                        put("", bytes(""), new byte[] {-1}, Instant.parse("2030-12-01T10:15:00Z")));
    }

    @Test
    void deleteRange_hasBoundsThatNarrowEachOther_orAll() throws Exception {
        List<BatchLine> lines =
                read(
                        """
                        {"op":"deleteRange","prefix":"b/","fromHex":"622f32"}
                        {"op":"deleteRange","to":"c"}
                        {"op":"deleteRange","all":true,"bucket":"x"}
                        """);

        assertThat(lines)
                .containsExactly(
                        deleteRange("", Range.of(bytes("b/2"), bytes("b0"))),
                        deleteRange("", Range.to(bytes("c"))),
                        deleteRange("x", Range.all()));
    }

    @Test
    void fileAsPeopleSaveIt_isRead() throws Exception {
        assertThat(
                        read(
                                "\ufeff{\"op\":\"dropBucket\",\"bucket\":\"b\"}\r\n\r\n \t \n"
                                        + " {\"commit\":18446744073709551615}"))
                .containsExactly(
                        new BatchLine.Operation(new Change.DropBucket("b")),
                        BatchLine.Commit.PLAIN);
    }

    @Test
    void utf16_withAByteOrderMark_isRead() throws Exception {
        assertThat(read("{\"commit\":1}\r\n".getBytes(StandardCharsets.UTF_16)))
                .singleElement()
                .isInstanceOf(BatchLine.Commit.class);
    }

    @Test
    void malformedLine_isRefused_withItsNumberAndTheCause() {
        assertBad("{\"op\":\"put\",\"key\":\"k\"", "not JSON (column 22): the end is missing");
        assertBad("[1]", "not a JSON object");
        assertBad("{} {}", "more than one JSON object");
        assertBad("{}", "neither 'op' nor 'commit'");
        assertBad("{\"op\":\"a\",\"op\":\"a\"}", "Duplicate Object property \"op\"");
        assertBad("{\"op\":\"a\\nb\"}", "unknown op 'a\\nb'; use put, delete, deleteRange,");
        assertBad("{\"op\":\"dropBucket\"}", "the default bucket cannot be dropped");
        assertBad("{\"commit\":\"1\"}", "'commit' is not a number");
        assertBad("{\"commit\":1,\"op\":\"put\"}", "unexpected field 'op'");
    }

    @Test
    void putThatLacksSomething_orHasMore_isRefused() {
        assertBadPut("\"value\":\"v\"", "neither 'key' nor 'keyHex'");
        assertBadPut("\"key\":\"k\"", "neither 'value' nor 'valueHex'");
        assertBadPut("\"key\":\"k\",\"keyHex\":\"6b\"", "both 'key' and 'keyHex'");
        assertBadPut("\"key\":7", "'key' is not text");
        assertBadPut("\"key\":null", "'key' is not text");
        assertBadPut("\"bucket\":{\"a\":1}", "'bucket' is not text");
        assertBadPut("\"keyHex\":\"6b6\"", "keyHex is not hexadecimal");
        assertBadPut("\"key\":\"\\ud800\"", "an unpaired surrogate");
        assertBadPut(
                "\"key\":\"" + "k".repeat(65_536) + "\"",
                "key is 65,536 bytes; the limit is 65,535");
        assertBadPut("\"bucket\":\"" + "\u00fc".repeat(128) + "\"", "bucket name is 256 bytes");
        String whole = "\"key\":\"k\",\"value\":\"v\",";
        assertBadPut(whole + "\"ttl\":5", "unexpected field 'ttl'");
        assertBadPut(whole + "\"expires\":5", "'expires' is not text");
        for (String time : List.of("", "2026-12-01", "+1000000000-01-01T00:00:00Z")) {
            assertBadPut(whole + "\"expires\":\"" + time + "\"", "'expires' is not a time");
        }
    }

    @Test
    void deleteRange_ofEveryKey_isRefused_unlessItSaysAll() {
        assertBad("{\"op\":\"deleteRange\"}", "no range: give 'prefix', 'from' or 'to', or");
        assertBad("{\"op\":\"deleteRange\",\"all\":false}", "'all' must be true or omitted");
        assertBad(
                "{\"op\":\"deleteRange\",\"all\":true,\"to\":\"k\"}",
                "'all' cannot be combined with 'prefix', 'from' or 'to'");
        assertBad("{\"op\":\"deleteRange\",\"prefix\":\"\",\"from\":\"\"}", "use \"all\":true");
    }

    private static BatchLine put(
            String bucket, byte[] key, byte[] value, @Nullable Instant expiry) {
        return new BatchLine.Operation(new Change.Put(bucket, key, value, expiry));
    }

    private static BatchLine deleteRange(String bucket, Range range) {
        return new BatchLine.Operation(new Change.DeleteRange(bucket, range));
    }

    private static void assertBadPut(String fields, String problem) {
        assertBad("{\"op\":\"put\"," + fields + "}", problem);
    }

    private static void assertBad(String line, String problem) {
        assertThatThrownBy(() -> read("{\"commit\":1}\n\n" + line + "\n"))
                .isInstanceOf(BadRecordException.class)
                .hasMessageStartingWith("line 3: ")
                .hasMessageContaining(problem);
    }

    private static List<BatchLine> read(String text) throws IOException, BadRecordException {
        return read(bytes(text));
    }

    private static List<BatchLine> read(byte[] file) throws IOException, BadRecordException {
        var lines = new ArrayList<BatchLine>();
        try (var reader = new BatchReader(new ByteArrayInputStream(file))) {
            for (BatchLine line = reader.next(); line != null; line = reader.next()) {
                lines.add(line);
            }
        }
        return lines;
    }
}
