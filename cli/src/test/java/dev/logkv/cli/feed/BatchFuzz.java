package dev.logkv.cli.feed;

import static dev.logkv.build.Utf8.bytes;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/**
 * Fuzzes the parser of the JSON lines that {@code logkv write} and {@code logkv apply} read. For
 * any input, it must return operations or report a malformed line.
 */
public final class BatchFuzz {

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "batches",
                    BatchFuzz.class,
                    BatchFuzz::fuzzerTestOneInput,
                    List.of(
                            bytes(
                                    """
                                    {"op":"put","bucket":"b","key":"k","value":"\\u20ac"}
                                    {"op":"put","keyHex":"00ff","valueHex":"","expires":"2030-12-01T10:15:00Z"}

                                    {"commit":12}
                                    """),
                            bytes(
                                    """
                                    {"op":"delete","key":"k"}\r
                                    {"op":"deleteRange","prefix":"a","fromHex":"61","to":"b"}\r
                                    {"op":"deleteRange","all":true}\r
                                    {"commit":1e3}\r
                                    {"op":"dropBucket","bucket":"b"}\
                                    """)));

    private BatchFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzOracle.reads(input.length, () -> readAll(input));
    }

    private static void readAll(byte[] input) throws IOException {
        var reader = new BatchReader(new ByteArrayInputStream(input));
        boolean isMore = true;
        while (isMore) {
            try {
                isMore = reader.next() != null;
            } catch (BadRecordException e) {
                isMore = !e.isFinal();
            }
        }
    }
}
