package dev.logkv.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.BitFlips;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output and exit codes of the {@code verify} command. */
@Tag("slow")
class VerifyTest {

    @TempDir Path temp;

    private Path store() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "btc", "4411.99");
        Cli.run("flush", store);
        Cli.run("put", store, "eth", "180.04");
        return store;
    }

    @Test
    void soundStore_isSaidToBe_andExits0() {
        Cli.Result result = Cli.run("verify", store());

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).isEmpty(); // no terminal, so no progress
        assertThat(result.out())
                .containsPattern("(?m)^intact: [0-9]+ files, .*, 2 operations read$");
    }

    @Test
    void damage_isALineWithFileAndOffset_andExits3() throws IOException {
        Path store = store();
        Path table = DumpTest.newest(store, "*.table");
        BitFlips.flip(table, 70);

        Cli.Result result = Cli.run("verify", store);

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.out())
                .contains(table.getFileName() + " is corrupt at offset 64: ")
                .contains(
                        "; operations that cannot be read: 1, on keys from the default bucket, key ")
                .contains("corrupt (problems: 1): ")
                .contains(", 1 operations read");
    }

    /** The names are in an older table, in the damaged one, or partly in the log. */
    @ParameterizedTest
    @ValueSource(strings = {"flush", "compact", "drop"})
    void damage_namesItsBuckets_inVerifyAndRepair(String last) throws IOException {
        Path store = temp.resolve("named");
        List<String> names = List.of("orders", "zü\n", "audit");
        try (LogKV db = LogKV.open(store)) {
            names.forEach(db::bucket);
            db.flush();
            for (int i = 0; i < 1_000; i++) {
                db.bucket("orders").put(("key" + (1_000 + i)).getBytes(UTF_8), new byte[50]);
            }
            db.bucket(names.get(1)).put(new byte[1], new byte[1]);
            db.bucket("audit").put(new byte[1], "marker".getBytes(UTF_8));
            db.flush();
            if (last.equals("compact")) {
                db.compact();
            } else if (last.equals("drop")) {
                db.dropBucket("audit");
                db.bucket("audit");
            }
        }
        try (var tables = Files.newDirectoryStream(store, "*.table")) {
            for (Path table : tables) {
                int at = Files.readString(table, ISO_8859_1).indexOf("marker");
                if (at >= 0) {
                    BitFlips.flip(table, at);
                }
            }
        }

        for (Cli.Result result :
                List.of(
                        Cli.run("verify", store),
                        Cli.run("verify", store, "--json"),
                        Cli.run("repair", store, temp.resolve("repaired")))) {
            assertThat(result.out())
                    .contains("from bucket 'orders', key ")
                    .contains(
                            last.equals("drop") ? "to dropped bucket 'audit'" : "to bucket 'audit'")
                    .containsPattern("and anywhere in bucket 'zü\\\\+x0a'");
        }
    }

    @Test
    void json_hasTheSame() throws IOException {
        Path store = store();
        assertThat(Cli.run("verify", store, "--json").out())
                .startsWith("{\"sound\":true,\"files\":")
                .contains("\"problems\":[]");
        Path table = DumpTest.newest(store, "*.table");
        BitFlips.flip(table, 70);

        Cli.Result result = Cli.run("verify", store, "--json");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.out())
                .startsWith("{\"sound\":false,")
                .contains("\"problems\":[{\"file\":\"" + table.getFileName() + "\",\"offset\":64,")
                .contains("\"operations\":1,\"keys\":\"from the default bucket, key ");
    }

    @Test
    void fileThatIsNotTheStores_isANote() throws IOException {
        Path store = store();
        Files.writeString(store.resolve("notes.txt"), "mine");

        Cli.Result result = Cli.run("verify", store);

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("note: notes.txt: it is not a file of a store\n");
    }

    @Test
    void noStore_exits4_andNothingIsCreated() {
        Cli.Result result = Cli.run("verify", temp.resolve("none"));

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("there is no store in");
        assertThat(temp.resolve("none")).doesNotExist();
    }
}
