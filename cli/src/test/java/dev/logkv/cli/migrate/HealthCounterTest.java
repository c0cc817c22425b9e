package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code migrate} between servers whose health checks run {@code INCR ping}. */
@Tag("slow")
@Tag("portable")
class HealthCounterTest {
    private static final String OPTION = "--health-counter=ping";

    /** A command that the target first gets during the verification. */
    private static final String VERIFYING = "STRLEN";

    @RegisterExtension final Servers servers = new Servers();
    private final Server source = servers.logkv().run("SET k 1");
    private final Server target = servers.logkv();

    @ParameterizedTest
    @ValueSource(strings = {"commandstats", "SCAN", "GETRANGE"})
    void healthChecks_onBothSides_areAllowed(String moment) throws IOException {
        target.run("INCR ping");

        Servers.assertMigrates(
                servers.intercept(source, moment, () -> source.run("INCR ping", "INCR ping")),
                servers.intercept(target, VERIFYING, () -> target.run("INCR ping")),
                OPTION,
                "--replace");

        assertThat(target.text("GET k")).isEqualTo("1");
    }

    @Test
    void healthCheck_withoutTheOption_failsAndNamesIt() throws IOException {
        Cli.Result result = migrateWhile(() -> source.run("INCR ping"));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("(1 incr)", "add --health-counter KEY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCR k", "SET k 2", "SELECT 1,INCR ping", "INCR k,INCRBY ping 1"})
    void otherWrite_thatTheComparisonMisses_isReported(String commands) throws IOException {
        source.run("SET ping 7");

        Cli.Result result =
                migrateWhile(() -> source.run("INCR ping").run(commands.split(",")), OPTION);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("not idle").doesNotContain("--health-counter");
    }

    @Test
    void otherKey_inTheTarget_isFoundAlthoughTheKeyCountsAreEqual() throws IOException {
        Runnable writes =
                () -> {
                    source.run("INCR ping");
                    target.run("SET other 1");
                };

        assertThat(migrateWhile(writes, OPTION).err())
                .contains("key 'other' of database 0: it is only in the target");
    }

    @Test
    void searchForOtherKeys_looksUpOnlyThoseThatDiffer() throws IOException {
        source.run("MSET a 1 b 2 c 3", "EXPIRE a 9000");

        assertThat(migrateWhile(() -> target.run("INCR ping"), OPTION).exitCode()).isZero();

        // The copy and the comparison ask for four types each, and the search for that of 'ping'.
        assertThat(source.text("INFO commandstats")).contains("cmdstat_type:calls=9,");
    }

    @Test
    void keyOfTheSameName_inAnotherDatabase_isCompared() throws IOException {
        Object[] options = {OPTION, "--databases=2:0", "--replace"};
        source.run("SELECT 2", "SET k 1");
        assertThat(migrateWhile(() -> target.run("INCR ping"), options).exitCode()).isZero();

        source.run("SET ping 5");
        assertThat(migrateWhile(() -> target.run("INCR ping"), options).err())
                .contains("differs: key 'ping' of database 2");
    }

    @Test
    void source_withOnlyTheCounter_doesNotReplaceTheTarget() {
        Cli.Result swapped =
                Servers.migrate(servers.logkv().run("INCR ping"), source, OPTION, "--replace");

        assertThat(swapped.err()).contains("are they swapped?");
        assertThat(source.text("GET k")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET ping text", "SET ping -1", "RPUSH ping 1"})
    void key_thatIsNoCounter_isRefusedBeforeTheCopy(String command) {
        assertThat(Servers.migrate(source.run(command), target, OPTION).exitCode()).isIn(2, 4);
        assertThat(target.text("DBSIZE")).isEqualTo("0");
    }

    /**
     * Runs the writes after the verification has read the source, and before it reads the target.
     */
    private Cli.Result migrateWhile(Runnable writes, Object... options) throws IOException {
        return Servers.migrate(source, servers.intercept(target, VERIFYING, writes), options);
    }
}
