package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.TestIdentity;
import dev.logkv.cli.Cli;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code migrate} refuses, and how it connects. */
@Tag("slow")
@Tag("portable")
class MigrateGuardsTest {

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void target_thatIsTheSourceAtAnotherAddress_isRefused() throws IOException {
        Server source = servers.logkv().run("SET k v");

        Cli.Result result =
                Servers.migrate(source, servers.intercept(source, "", () -> {}), "--replace");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("the source and the target are the same");
        assertThat(source.text("GET k")).isEqualTo("v");
    }

    @Test
    void target_withData_isOnlyEmptiedOnRequest_andNeverForAnEmptySource() {
        Server source = servers.logkv();
        Server target = servers.logkv().run("KV.PUT old k v", "SELECT 3", "SET old v");

        Cli.Result swapped = Servers.migrate(source, target, "--replace");
        Cli.Result refused = Servers.migrate(source.run("RPUSH list a"), target);

        assertThat(swapped.exitCode()).isEqualTo(2);
        assertThat(swapped.err()).contains("are they swapped?");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("it has 1 key and 1 bucket; --replace");
        assertThat(target.text("GET old")).isEqualTo("v");

        Servers.assertMigrates(source, target, "--replace");
        Servers.assertMigrates(source, target, "--replace");

        assertThat(target.text("DBSIZE")).isEqualTo("0");
        assertThat(target.text("KV.SCAN old")).isEqualTo("[]");
        assertThat(target.run("SELECT 0").text("LRANGE list 0 -1")).isEqualTo("[a]");
    }

    @ParameterizedTest
    @CsvSource({
        "migrate redis://:hush@127.0.0.1:1 redis://127.0.0.1:1, --source-password-file",
        "migrate redis://127.0.0.1:1 rediss://u:hush/@#@127.0.0.1:1, LOGKV_TARGET_PASSWORD",
        "migrate http://u:hush@127.0.0.1:1 redis://127.0.0.1:1, is not a URL",
        "migrate redis://127.0.0.1:1?password=hush redis://127.0.0.1:1, is not a URL",
        "migrate redis://127.0.0.1:1/2 redis://127.0.0.1:1 --databases 2, cannot be combined with a database",
        "migrate redis://127.0.0.1:1/99999999999 redis://127.0.0.1:1, is not a URL",
        "migrate redis://127.0.0.1:1 redis://127.0.0.1:1 --databases 2=0, takes numbers",
        "'migrate redis://127.0.0.1:1 redis://127.0.0.1:1 --databases 0,2:0', a database twice",
        "'migrate redis://127.0.0.1:1 redis://127.0.0.1:1 --databases 2,2:0', a database twice",
        "migrate a b redis://:hush@127.0.0.1:1, unexpected argument",
        "migrate --timeout redis://:hush@127.0.0.1:1 a b, --timeout",
        "migrate redis://:hush\ufffd@127.0.0.1:1 b, cannot decode"
    })
    void url_thatIsUnacceptable_isRefusedWithoutItsPassword(String command, String message) {
        Cli.Result result = Cli.run((Object[]) command.split(" "));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message).doesNotContain("hush");
    }

    @Test
    void passwords_comeFromFiles_andAWrongOneIsNotPrinted() throws IOException {
        Server source = servers.logkv(ServerOptions.builder().password("hush1"));
        Server target = servers.logkv(ServerOptions.builder().password("hush2"));
        source.run("AUTH hush1", "SET k v");
        String first = "--source-password-file=" + Files.writeString(temp.resolve("1"), "hush1\n");
        Path second = Files.writeString(temp.resolve("2"), "hush2\n");

        Cli.Result missing = Servers.migrate(source, target, first);
        Cli.Result wrong = Servers.migrate(source, target, "--source-password-file", second);
        String user = target.url().replace("//", "//d%65fault@");
        Cli.Result right =
                Cli.run("migrate", source.url(), user, first, "--target-password-file", second);

        assertThat(missing.exitCode()).isEqualTo(4);
        assertThat(missing.err()).contains("needs a password; use --target-password-file");
        assertThat(wrong.exitCode()).isEqualTo(4);
        assertThat(wrong.err()).contains("refuses the user or the password").doesNotContain("hush");
        assertThat(right.exitCode()).as(right.err()).isZero();
        assertThat(target.run("AUTH hush2").text("GET k")).isEqualTo("v");
    }

    @Test
    void user_whoMayNotReadEverything_getsAnIncompleteCopy() throws IOException {
        String users =
                """
                user default on nopass ~* bucket~* +@all
                user all on nopass %R~* bucket%R~* +@read +@connection +info +time
                user some on nopass %R~a* +@read +info +time
                """;
        Path file = Files.writeString(temp.resolve("users.acl"), users);
        Server source = servers.logkv(ServerOptions.builder().aclFile(file));
        source.run("MSET a 1 b 2", "KV.PUT hidden k v");

        Cli.Result some =
                Cli.run("migrate", source.url().replace("//", "//some@"), servers.logkv().url());
        Cli.Result all =
                Cli.run("migrate", source.url().replace("//", "//all@"), servers.logkv().url());

        assertThat(some.exitCode()).isEqualTo(1);
        assertThat(some.err())
                .contains("not copied: key 'b'", "NOPERM", "grant bucket%R~*", "may go unnoticed");
        assertThat(some.out()).startsWith("copied 1 key and").endsWith(": 2 problems\n");
        assertThat(all.exitCode()).as(all.err()).isZero();
        assertThat(all.err()).doesNotContain("unnoticed");
    }

    @Test
    void tls_checksTheServer_andPresentsAClientCertificate() throws Exception {
        Path identity = TestIdentity.server().write(temp);
        Server source = servers.logkv().run("SET k v");
        Server target =
                servers.logkv(ServerOptions.builder().mutualTls(identity, identity, identity));
        String url = "rediss://127.0.0.1:" + target.port;

        Cli.Result untrusted = Cli.run("migrate", source.url(), url);
        Cli.Result trusted =
                Cli.run(
                        "migrate",
                        source.url(),
                        url,
                        "--target-tls-ca=" + identity,
                        "--target-tls-cert=" + identity,
                        "--target-tls-key=" + identity);

        assertThat(untrusted.exitCode()).isEqualTo(4);
        assertThat(untrusted.err()).contains("cannot connect to the target");
        assertThat(trusted.out()).as(trusted.err()).startsWith("copied 1 key and verified 1 key");
    }
}
