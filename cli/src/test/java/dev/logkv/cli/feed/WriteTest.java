package dev.logkv.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code write} command, which applies atomic batches from JSON lines. */
@Tag("text")
class WriteTest {

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @Test
    void operations_areApplied_inTheirOrder() throws IOException {
        Cli.Result result =
                write(
                        """
                        {"op":"put","key":"a/1","value":"1"}
                        {"op":"put","key":"a/2","value":"2"}
                        {"op":"put","bucket":"other","keyHex":"00","valueHex":"ff"}
                        {"op":"put","key":"b","value":"3"}
                        {"op":"put","key":"c","value":"4"}
                        {"commit":17}
                        {"op":"deleteRange","prefix":"a/"}
                        {"op":"put","key":"a/2","value":"5"}
                        {"op":"delete","key":"b"}
                        """,
                        "--sync");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).startsWith("8 operations, 2 batches, in ").endsWith("/s)\n");
        assertThat(result.err()).isEmpty();
        assertThat(Cli.run("scan", store).out()).isEqualTo("a/2\t5\nc\t4\n");
        assertThat(Cli.run("scan", store, "-b", "other", "--hex").out()).isEqualTo("00\tff\n");
    }

    @Test
    void value_isThereUntilItExpires() throws IOException {
        write(
                """
                {"op":"put","key":"past","value":"v","expires":"1969-12-01T10:15:00Z"}
                {"op":"put","key":"future","value":"v","expires":"9999-12-01T10:15:00Z"}
                """);

        assertThat(Cli.run("scan", store).out()).isEqualTo("future\tv\n");
    }

    @Test
    void malformedLine_endsTheWork_andOnlyTheBatchesBeforeItAreStored() throws IOException {
        Cli.Result result =
                write(
                        """
                        {"op":"put","key":"a","value":"1"}
                        {"commit":1}
                        {"op":"put","bucket":"new","key":"b","value":"2"}
                        {"op":"put","key":"c"}
                        {"commit":2}
                        {"op":"put","key":"d","value":"4"}
                        """);

        assertThat(result)
                .isEqualTo(
                        new Cli.Result(
                                5,
                                "",
                                "logkv: "
                                        + temp.resolve("file.jsonl")
                                        + ": line 4: neither 'value' nor 'valueHex'; its batch was not stored;"
                                        + " batches stored before it: 1\n"));
        assertThat(Cli.run("scan", store).out()).isEqualTo("a\t1\n");
        assertThat(buckets()).isEmpty();
    }

    @Test
    void dropBucket_standsAloneInItsBatch() throws IOException {
        String put = "{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\",\"value\":\"v\"}\n";
        String drop = "{\"op\":\"dropBucket\",\"bucket\":\"b\"}\n";
        String commit = "{\"commit\":1}\n";
        Cli.run("put", store, "old", "v", "--bucket", "b");
        for (String mixed : new String[] {put + drop, drop + put, drop + drop}) {
            Cli.Result result = write(mixed);
            assertThat(result.exitCode()).isEqualTo(5);
            assertThat(result.err())
                    .contains("line 2: dropBucket must be the only operation of its batch");
            assertThat(Cli.run("scan", store, "-b", "b").out()).isEqualTo("old\tv\n");
        }

        assertThat(write(drop + commit + put).out()).startsWith("2 operations, 2 batches, ");
        assertThat(Cli.run("scan", store, "-b", "b").out()).isEqualTo("k\tv\n");
        assertThat(write(put + commit + drop, "--sync").exitCode()).isZero();
        assertThat(buckets()).isEmpty();
    }

    @Test
    void removals_fromABucketThatDoesNotExist_changeNothing() throws IOException {
        Cli.Result result =
                write(
                        """
                        {"op":"delete","bucket":"none","key":"k"}
                        {"op":"deleteRange","bucket":"none","all":true}
                        {"commit":1}
                        {"op":"dropBucket","bucket":"none"}
                        """);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(buckets()).isEmpty();
    }

    @Test
    void batchesWithoutOperations_areNone() throws IOException {
        assertThat(write("{\"commit\":1}\n{\"commit\":2}\n").out())
                .startsWith("0 operations, 0 batches, ");
        assertThat(write("").exitCode()).isZero();
    }

    @Test
    void standardInput_isRead() {
        byte[] lines = "{\"op\":\"put\",\"key\":\"k\"}".getBytes(StandardCharsets.UTF_8);

        Cli.Result result = Cli.runWithInput(lines, "write", store, "-");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).startsWith("logkv: standard input: line 1: neither 'value' nor");
    }

    @Test
    void compressedFile_isRead() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(
                    "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}"
                            .getBytes(StandardCharsets.UTF_8));
        }

        Cli.runWithInput(zipped.toByteArray(), "write", store, "-");

        assertThat(Cli.run("get", store, "k").out()).startsWith("v");
        for (int length : new int[] {5, 20}) {
            assertThat(
                            Cli.runWithInput(
                                            Arrays.copyOf(zipped.toByteArray(), length),
                                            "write",
                                            store,
                                            "-")
                                    .err())
                    .contains("corrupt or truncated");
        }
    }

    @Test
    void missingFile_createsNoStore() {
        assertThat(Cli.run("write", store, temp.resolve("none")).exitCode()).isEqualTo(5);
        assertThat(Cli.run("write", store, temp).exitCode()).isEqualTo(5);
        assertThat(Cli.run("write", store).exitCode()).isEqualTo(2);
        assertThat(store).doesNotExist();
    }

    @Test
    void shell_takesAFile_butNotItsOwnInput() throws IOException {
        Path file = file("{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}");

        Cli.Result result = shell("write '" + file + "'\nget k\nwrite -\n");

        assertThat(result.out()).startsWith("1 operations, 1 batches, ").endsWith("\nv\n");
        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("standard input is read by the shell");
    }

    private Cli.Result write(String lines, String... options) throws IOException {
        Path file = file(lines);
        return options.length == 0
                ? Cli.run("write", store, file)
                : Cli.run("write", store, file, options[0]);
    }

    private Path file(String lines) throws IOException {
        return Files.writeString(temp.resolve("file.jsonl"), lines);
    }

    private Cli.Result shell(String lines) {
        return Cli.runWithInput(lines.getBytes(StandardCharsets.UTF_8), "shell", store);
    }

    private String buckets() {
        return shell("buckets\n").out();
    }
}
