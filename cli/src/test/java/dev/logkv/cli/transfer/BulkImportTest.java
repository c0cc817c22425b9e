package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code import --bulk}, which stores all records or none. */
@Tag("text")
class BulkImportTest {

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @Test
    void records_areStored_asWithoutIt() throws IOException {
        Cli.run("put", store, "2", "before");

        Cli.Result result = load("id,text\n3,c\n1,a\n2,b\n1,d\n");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).startsWith("4 records, ");
        assertThat(result.err())
                .isEqualTo(
                        "logkv: 1 records replaced earlier ones of this import with the same key\n");
        assertThat(Cli.run("scan", store).out())
                .isEqualTo(
                        """
                        1\t{"id":"1","text":"d"}
                        2\t{"id":"2","text":"b"}
                        3\t{"id":"3","text":"c"}
                        """);
    }

    @Test
    void nothingIsStored_ifARecordIsMalformed() throws IOException {
        Cli.run("put", store, "2", "before");

        Cli.Result result = load("id,text\n1,a\n,b\n");

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("; nothing was imported");
        assertThat(Cli.run("scan", store).out()).isEqualTo("2\tbefore\n");
    }

    @Test
    void whatItCannotDo_isRefused() throws IOException {
        assertThat(load("id\n1\n", "--ack").err()).contains("omit --ack");
        assertThat(load("id\n1\n", "--on-duplicate", "first").exitCode())
                .isEqualTo(ExitCodes.USAGE);
        assertThat(store).doesNotExist();
    }

    private Cli.Result load(String table, String... more) throws IOException {
        Path file = temp.resolve("table.csv");
        Files.writeString(file, table);
        Object[] arguments = new Object[more.length + 6];
        Object[] first = {"import", store, file, "--key", "id", "--bulk"};
        System.arraycopy(first, 0, arguments, 0, first.length);
        System.arraycopy(more, 0, arguments, first.length, more.length);
        return Cli.run(arguments);
    }
}
