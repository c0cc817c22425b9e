package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The output of RocksDB's ldb and LMDB's mdb_dump. */
class ImportDumpsTest {

    private final Imports imports;

    ImportDumpsTest(@TempDir Path temp) {
        imports = new Imports(temp);
    }

    private static final String LDB =
            "0x ==> 0x01\n0x00FF ==> 0x\n0x6B ==> 0xFE00\nKeys in range: 3\n";
    private static final String ENTRIES = " \n 01\n 00ff\n \n 6b\n fe00\n";

    private static String mdb(String header, String data) {
        return "VERSION=3\n"
                + header
                + "type=btree\nmapsize=1048576\nHEADER=END\n"
                + data
                + "DATA=END\n";
    }

    @Test
    void everyForm_givesTheSameEntries() {
        List<String> dumps =
                List.of(
                        LDB,
                        LDB.replace("\n", "\r\n"),
                        "0x : 0x01\n0x00FF : 0x\n0x6B : 0xFE00\n",
                        "Dumping key-values from a to b\n"
                                + LDB.replaceAll("(?m)^0x", "Fri Dec  4 21:20:16 2026 0x"),
                        mdb("format=bytevalue\n", ENTRIES),
                        mdb("format=print\n", " \n \\01\n \\00\\ff\n \n k\n \\fe\\00\n"));
        for (int i = 0; i < dumps.size(); i++) {
            Cli.Result result = imports.run(dumps.get(i), "-b", "b" + i);

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(imports.scan("--hex", "-b", "b" + i))
                    .containsExactly(" 01", "00ff ", "6b fe00");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a ==> b~Keys in range: 1~|dump --hex",
                "a : b~c : d~|dump --hex",
                "0x61 ==> b~Keys in range: 1~|dump --hex",
                "0xab ==> 0xcd~Keys in range: 1~|dump --hex",
                "0x61 ==> 0x62~Keys in range: 2~|counts 2 keys, but has 1",
                "0x61 ==> 0x62~Keys in range: 1~0x63 ==> 0x64~|data follows"
            })
    void ldbOutputThatCannotBeTrusted_isRefused(String text, String message) {
        Cli.Result result = imports.run(text.replace('~', '\n'), "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains(message);
    }

    @Test
    void binaryDumpWithoutHex_isRecognised() {
        assertThat(imports.run("\0\1\n ==> \0\2\n".repeat(5)).err()).contains("dump --hex");
    }

    /** 00105E5F is 2020-09-13T12:26:40Z. */
    @ParameterizedTest
    @ValueSource(strings = {"--quiet", "--bulk"})
    void ldbTtl_turnsWriteTimesIntoExpiryTimes(String option) {
        String dump = "0x61 ==> 0x7600105E5F\n0x62 ==> 0x01105E5F\nKeys in range: 2\n";

        assertThat(imports.run(dump, "--ldb-ttl", "24000d", option).err()).isEmpty();
        assertThat(imports.run(dump, "--ldb-ttl", "none", "-b", "kept", option).err()).isEmpty();
        assertThat(imports.run(dump, "--ldb-ttl", "1d", "-b", "gone", option).err())
                .contains("already expired, and cannot be read: 2");

        assertThat(Cli.run("export", imports.store(), "--all").out().replace('"', '\'').lines())
                .filteredOn(line -> line.contains("'put'"))
                .containsExactly(
                        "{'op':'put','key':'a','value':'v','expires':'2086-05-30T12:26:40Z'}",
                        "{'op':'put','key':'b','value':'','expires':'2086-05-30T12:26:41Z'}",
                        "{'op':'put','bucket':'kept','key':'a','value':'v'}",
                        "{'op':'put','bucket':'kept','key':'b','value':''}");
    }

    @ParameterizedTest
    @CsvSource({
        "76, 5, does not end in a write time",
        "7601000000, 5, does not end in a write time",
        "76616C7565, 0, look like text",
        "6100105E5F3A6200105E5F, 0, merge operands"
    })
    void ldbTtl_valueThatIsNotOneWithItsTime_isReported(String value, int exit, String message) {
        Cli.Result result =
                imports.run("0x61 ==> 0x" + value + "\nKeys in range: 1\n", "--ldb-ttl", "none");

        assertThat(result.exitCode()).isEqualTo(exit);
        assertThat(result.err()).contains(message);
    }

    @Test
    void namedDatabases_becomeBuckets_andAreNeverMerged() {
        String dump = mdb("database=one\n", " 6b\n 31\n") + mdb("database=two\n", " 6b\n 32\n");

        Cli.Result result = imports.run(dump);

        assertThat(result.err()).isEmpty();
        assertThat(result.out()).contains("buckets: one, two");
        assertThat(imports.scan("-b", "one")).containsExactly("k 1");
        assertThat(imports.scan("-b", "two")).containsExactly("k 2");

        assertThat(imports.run(dump, "-b", "all").err()).contains("a second database, 'two'");
        assertThat(imports.scan("-b", "all")).containsExactly("k 1");
        assertThat(imports.run(dump, "--bulk").exitCode()).isEqualTo(5);
        assertThat(imports.run(dump + dump).err()).contains("database 'one' occurs twice");
    }

    @Test
    void mainDatabase_afterTheNamedOnes_isImportedWithoutItsReferences() {
        String descriptor =
                "0000000000000100"
                        + "00".repeat(8)
                        + "01"
                        + "00".repeat(15)
                        + "0100000000000000"
                        + "0500000000000000";

        String named = mdb("database=k\n", " 75\n 76\n");
        String main = mdb("", " 6b\n " + descriptor + "\n 6d\n 31\n");

        assertThat(imports.run(named + main).err()).isEmpty();
        assertThat(imports.scan()).containsExactly("m 1");
        assertThat(imports.scan("-b", "k")).containsExactly("u v");

        assertThat(imports.run(named).out()).contains("without the main database");
        assertThat(imports.run(main).err()).contains("mdb_dump -a");
    }

    @Test
    void backslashes_areUnescaped_orRefusedWhereTheyAreBare() {
        imports.run(mdb("format=print\n", " k\n a\\\\b \n"));
        assertThat(imports.scan("--hex")).containsExactly("6b 615c6220");

        for (String bare : List.of("C:\\temp", "a\\", "\\41")) {
            Cli.Result result = imports.run(mdb("format=print\n", " k\n " + bare + "\n"));

            assertThat(result.exitCode()).isEqualTo(5);
            assertThat(result.err()).contains("without -p");
        }
    }
}
