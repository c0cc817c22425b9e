package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports of rows with duplicate, empty or colliding keys. */
@Tag("text")
class ImportKeysTest {

    private static final String SEATS = "row,seat,guest\nA,1,Ada\nA,2,Bo\nA,1,Cy\nB,1,Di\n";

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @Test
    void equalKeys_areReplaced_andCounted() throws IOException {
        Cli.Result result = importKeys(SEATS, "row,seat");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).startsWith("4 records, ");
        assertThat(result.err())
                .contains(": 1 records replaced others with the same key; see --on-duplicate\n");
        assertThat(guests()).containsExactly("A/1 Cy", "A/2 Bo", "B/1 Di");
    }

    @Test
    void keysOfAnEarlierImport_areCounted_too() throws IOException {
        importKeys(SEATS, "row,seat");

        Cli.Result result = importKeys(SEATS, "row,seat");

        assertThat(result.err())
                .contains(
                        "4 records replaced others with the same key, 3 of them from before this import;");
        assertThat(guests()).containsExactly("A/1 Cy", "A/2 Bo", "B/1 Di");
    }

    @Test
    void first_keepsTheEntryThatIsThere() throws IOException {
        Cli.Result result = importKeys(SEATS, "row,seat", "--on-duplicate", "first");

        assertThat(result.out()).startsWith("3 records, ");
        assertThat(result.err())
                .contains("1 records were skipped because their key already existed");
        assertThat(guests()).containsExactly("A/1 Ada", "A/2 Bo", "B/1 Di");
    }

    @Test
    void refuse_endsTheImport_withTheLine() throws IOException {
        Cli.Result result = importKeys(SEATS, "row,seat", "--on-duplicate", "refuse", "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("line 4: the key 'A/1' already exists; records stored before it: 2")
                .doesNotContain("--on-duplicate");
        assertThat(guests()).containsExactly("A/1 Ada", "A/2 Bo");
    }

    @Test
    void number_keepsAll_underKeysOfTheirOwn() throws IOException {
        Cli.Result result =
                importKeys(SEATS + "A,1,Ed\nA,2,Flo\n", "row,seat", "--on-duplicate", "number");

        assertThat(result.err()).contains("3 records got a number appended");
        assertThat(guests())
                .containsExactly(
                        "A/1 Ada", "A/1/2 Cy", "A/1/3 Ed", "A/2 Bo", "A/2/2 Flo", "B/1 Di");
    }

    @Test
    void emptyKeyColumn_isNoKey() throws IOException {
        String text = "row,seat,guest\nA,1,Ada\nA,,Bo\n ,2,Cy\nB,1,Di\n";

        Cli.Result result = importKeys(text, "row,seat");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 3, column 'seat': a key column must not be empty;");
        assertThat(guests()).containsExactly("A/1 Ada");

        result = importKeys(text, "row,seat", "--skip-bad");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("2 malformed records skipped, the first: line 3, column");
        assertThat(guests()).containsExactly("A/1 Ada", "B/1 Di");
    }

    /** Databases write it for a column that a row does not have. */
    @Test
    void absentKeyColumn_isNoKey() throws IOException {
        Cli.Result result = importKeys("row,seat,guest\nA,\\N,Ada\n", "row,seat");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 2, column 'seat': a key column must not be empty;");
    }

    @Test
    void columnThatIsNamedTwice_inTwoWays_isRefused() throws IOException {
        Cli.Result result = importKeys(SEATS, "Row,seat", "--number-key", "Seat");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("'seat' and 'Seat' are the same column");
        assertThat(store).doesNotExist();
    }

    @Test
    void separatorInALaterColumn_endsTheImport_beforeTwoRowsAreOne() throws IOException {
        String text = "from,to,guest\na/b,c,Ada\na,b/c,Bo\n";

        Cli.Result result = importKeys(text, "from,to", "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("line 3, column 'to': 'b/c' contains '/'")
                .contains("--key-separator")
                .contains("records stored before it: 1\n");

        Cli.run("delete", store, "--all");
        result = importKeys(text, "from,to", "--key-separator", "|");

        assertThat(result.exitCode()).isZero();
        assertThat(guests()).containsExactly("a/b|c Ada", "a|b/c Bo");
    }

    @Test
    void separatorThatOverlapsALaterColumn_endsTheImport() throws IOException {
        Cli.Result result =
                importKeys(
                        "from,to,guest\na:,b,Ada\na,:b,Bo\n", "from,to", "--key-separator", "::");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 3, column 'to': ':b' overlaps '::'");
        assertThat(guests()).containsExactly("a:::b Ada");
    }

    @Test
    void emptyKeySeparator_isRefused() throws IOException {
        Cli.Result result = importKeys(SEATS, "row,seat", "--key-separator", "");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(store).doesNotExist();
    }

    private Cli.Result importKeys(String text, String key, Object... more) throws IOException {
        Path file = Files.writeString(temp.resolve("guests.csv"), text);
        var arguments = new ArrayList<Object>(List.of("import", store, file));
        arguments.addAll(List.of("--key", key));
        arguments.addAll(List.of(more));
        return Cli.run(arguments.toArray());
    }

    /** Returns the key and the guest of each entry. */
    private List<String> guests() {
        return Cli.run("scan", store)
                .out()
                .lines()
                .map(line -> line.replaceAll("\t.*\"guest\":\"(.*)\"}", " $1"))
                .toList();
    }
}
