package dev.logkv.cli.export;

import static dev.logkv.build.Utf8.bytes;
import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import dev.logkv.Entry;
import dev.logkv.cli.plan.Readers;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * Fuzzes the CSV reader, with and without key columns: accepted records must survive a round trip.
 */
public final class CsvFuzz {

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "csv",
                    CsvFuzz.class,
                    CsvFuzz::fuzzerTestOneInput,
                    List.of(
                            bytes("key,value\nbtc,4411.99\n\"a \"\"b\"\",\n\",\"x\ny\"\n"),
                            bytes("key_hex,value_hex\r\n00ff,\r\n,0a0b\r\n"),
                            bytes("\ufeffsymbol,id,price\nxrp-eth,7,0.0014\nxrp-eth,8,\u20ac\n")));

    private CsvFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        for (List<String> key : List.of(List.<String>of(), List.of("symbol", "id"))) {
            FuzzOracle.reads(input.length, () -> check(input, key));
        }
    }

    private static void check(byte[] input, List<String> key) throws IOException {
        List<Entry> read;
        try {
            read = Readers.valid(Readers.csv(input, key)::next);
        } catch (BadRecordException | IllegalArgumentException refused) {
            return;
        }
        CsvShapeFinder finder = new CsvShapeFinder(BucketText.RAW);
        read.forEach(pair -> finder.observe(pair.key(), pair.value()));
        CsvShape shape = finder.shape();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        var dialect = new CsvRecordWriter.Dialect(',', null, false, false);
        try (var writer = new CsvRecordWriter(out, shape, dialect)) {
            for (Entry pair : read) {
                writer.write(pair.key(), pair.value());
            }
        }
        List<String> columns = shape instanceof CsvShape.Table table ? table.key() : List.of();
        try {
            List<Entry> again = Readers.valid(Readers.csv(out.toByteArray(), columns)::next);
            require(again.equals(read), "other records");
        } catch (BadRecordException | IllegalArgumentException e) {
            throw new AssertionError("what was written is refused", e);
        }
    }
}
