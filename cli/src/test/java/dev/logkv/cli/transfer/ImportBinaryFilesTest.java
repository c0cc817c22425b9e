package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A binary file is refused before its bytes are taken for a header. */
class ImportBinaryFilesTest {

    private final Imports imports;

    ImportBinaryFilesTest(@TempDir Path temp) {
        imports = new Imports(temp);
    }

    @Test
    void noise_isRefused() {
        byte[] content = new byte[1_000];
        new Random(1).nextBytes(content);
        assertRefused(content);
    }

    @Test
    void workbook_isRefused() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(zipped)) {
            zip.putNextEntry(new ZipEntry("xl/workbook.xml"));
        }
        assertRefused(zipped.toByteArray());
    }

    @Test
    void tarInsideGzip_isRefused() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(Arrays.copyOf("t.csv".getBytes(StandardCharsets.US_ASCII), 257));
            gzip.write("ustar\0id\n1\n".getBytes(StandardCharsets.US_ASCII));
        }

        assertRefused(zipped.toByteArray());
    }

    @Test
    void binaryFileThatIsValidUtf8_isRefused() {
        assertRefused(new byte[] {0, 0, 0, 1, 'i', 'd', 0, 0, 2, '\n', 0, 0});
    }

    @Test
    void utf32_isText() {
        imports.run("\ufeffid,n\n1,\u00e9\n".getBytes(StandardCharsets.UTF_32LE), "--key", "id");

        assertThat(imports.scan()).containsExactly("1 {'id':'1','n':'\u00e9'}");
    }

    private void assertRefused(byte[] content) {
        Cli.Result result = imports.run(content, "--key", "id");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("not valid text", "workbook as CSV")
                .doesNotContain("--skip-bad");
        assertThat(imports.store()).doesNotExist();
    }
}
