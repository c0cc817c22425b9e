package dev.logkv.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CostsTest {

    private final Path file;

    CostsTest(@TempDir Path directory) throws IOException {
        file = Files.createFile(directory.resolve("costs.txt"));
        costs("b", "put", 1_000, 9).rewrite(file);
    }

    @ParameterizedTest
    @CsvSource({"900", "1100"})
    void compare_withinATenth_passes(long bytes) throws IOException {
        costs("b", "put", bytes, 9).compare(file);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "899 | 9 | put: bytes: expected 1,000, actual 899",
                "1101 | 9 | put: bytes: expected 1,000, actual 1,101",
                "1000 | 10 | put: calls: expected 9, actual 10"
            })
    void compare_outsideATenth_namesTheCountAndTheCommand(long bytes, long calls, String message) {
        assertThatThrownBy(() -> costs("b", "put", bytes, calls).compare(file))
                .hasMessageContainingAll(message, "-Dlogkv.costs.update=true");
    }

    @Test
    void compare_withAnotherRow_namesTheMissingAndTheExtraOne() {
        assertThatThrownBy(() -> costs("b", "get", 1_000, 9).compare(file))
                .hasMessageContainingAll("put: expected", "get: not in the file");
    }

    @Test
    void compare_withAnotherSectionOrColumn_fails() {
        assertThatThrownBy(() -> costs("a", "put", 1_000, 9).compare(file))
                .hasMessageContaining("no such section");
        assertThatThrownBy(() -> new Costs("b", "bytes", "threads").compare(file))
                .hasMessageContaining("no such section");
    }

    @Test
    void rewrite_ofOneSection_keepsTheOthersAndSortsThem() throws IOException {
        costs("a", "a longer name", 1, 2).rewrite(file);
        costs("a", "get", 3, 4).rewrite(file);

        assertThat(Files.readString(file))
                .startsWith("# ")
                .endsWith(
                        """
                        =true

                        [a]        bytes        calls
                        get            3            4

                        [b]        bytes        calls
                        put        1,000            9
                        """);
    }

    @Test
    void rewrite_ofAFileWithCrLf_changesNothing() throws IOException {
        String text = Files.readString(file).replace("\n", "\r\n");
        Files.writeString(file, text);

        costs("b", "put", 1_000, 9).compare(file);
        costs("b", "put", 1_000, 9).rewrite(file);

        assertThat(Files.readString(file)).isEqualTo(text);
    }

    @Test
    void add_ofARowThatTheFileCannotHold_throws() {
        Costs costs = costs("b", "put", 1, 2);

        assertThatIllegalArgumentException().isThrownBy(() -> costs.add("put", 1, 2));
        assertThatIllegalArgumentException().isThrownBy(() -> costs.add("get", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> costs.add("two  spaces", 1, 2));
        assertThatIllegalArgumentException().isThrownBy(() -> costs.add("[get]", 1, 2));
    }

    private static Costs costs(String section, String row, long bytes, long calls) {
        Costs costs = new Costs(section, "bytes", "calls");
        costs.add(row, bytes, calls);
        return costs;
    }
}
