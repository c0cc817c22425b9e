package dev.logkv.cli.migrate.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.Server;
import dev.logkv.cli.migrate.Servers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how {@code migrate} selects and renumbers databases; see also {@code RedisFollowTest}. */
class DatabasesTest {
    @RegisterExtension final Servers servers = new Servers();

    @Test
    void url_withADatabase_copiesAndReplacesOnlyThat() {
        Server source =
                servers.logkv().run("SET page v", "KV.PUT b k v", "SELECT 2", "RPUSH jobs a");
        Server target = servers.logkv().run("KV.PUT mine k v", "SELECT 2", "SET foreign v");

        Cli.Result first = Cli.run("migrate", source.url() + "/2", target.url());
        Cli.Result again = Cli.run("migrate", source.url() + "/2", target.url() + "/0");
        Cli.Result replaced =
                Cli.run("migrate", source.url() + "/0", target.url() + "/0", "--replace");

        assertThat(first.out()).as(first.err()).startsWith("copied 1 key and verified 1 key");
        assertThat(first.exitCode()).isZero();
        assertThat(first.err()).contains("are not selected: 0");
        assertThat(again.err()).contains("the target is not empty: it has 1 key;");
        assertThat(replaced.exitCode()).as(replaced.err()).isZero();
        assertThat(target.keys()).containsExactly("foreign");
        assertThat(target.run("SELECT 0").keys()).containsExactly("page");
        assertThat(target.text("KV.BUCKETS")).isEqualTo("[mine]");
        assertThat(target.text("KV.GET mine k")).isEqualTo("v");
    }

    @Test
    void url_ofTheTargetAlone_meansDatabaseZero_unlessTheSourceHasOthers() {
        Server source = servers.logkv().run("SET k v");
        Server target = servers.logkv();

        Cli.Result alone = Cli.run("migrate", source.url(), target.url() + "/3");
        source.run("SELECT 1", "SET other v");
        Cli.Result several = Cli.run("migrate", source.url(), target.url() + "/4");
        Cli.Result missing = Cli.run("migrate", source.url() + "/1", target.url() + "/99");

        assertThat(alone.exitCode()).as(alone.err()).isZero();
        assertThat(target.run("SELECT 3").keys()).containsExactly("k");
        assertThat(several.exitCode()).isEqualTo(2);
        assertThat(several.err()).contains("has keys in databases other than 0 (1)");
        assertThat(missing.exitCode()).isEqualTo(4);
        assertThat(missing.err()).contains("out of range");
    }

    @Test
    void verification_ofSwappedDatabases_comparesEachWithItsCopy() throws IOException {
        Server source =
                servers.logkv().run("SET k 0", "SELECT 1", "SET k 1", "SELECT 5", "SET k 5");
        Server target = servers.logkv();

        Cli.Result result =
                Servers.migrate(
                        source,
                        servers.intercept(target, "STRLEN", () -> target.run("SET extra v")),
                        "--databases=0:1,1:0,5");

        assertThat(result.err()).contains("'extra' of database 1: it is only in the target");
        assertThat(result.out())
                .startsWith("copied 3 keys and verified 3")
                .endsWith(" 1 problem\n");
        assertThat(target.text("GET k")).isEqualTo("1");
        assertThat(target.run("SELECT 1").text("GET k")).isEqualTo("0");
        assertThat(target.run("SELECT 5").text("GET k")).isEqualTo("5");
    }

    @Test
    void file_withASelection_copiesOnlyThat() {
        Path file =
                Path.of(
                        System.getProperty("logkv.root"),
                        "server/src/test/resources/golden/rdb/redis-6.2.rdb");
        Server target = servers.logkv().run("SELECT 3", "SET foreign v");

        Cli.Result result = Cli.run("migrate", file, target.url(), "--databases=3:0");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).startsWith("copied 1 key and verified 1 key");
        assertThat(target.keys()).containsExactly("foreign");
        assertThat(target.run("SELECT 0").keys()).containsExactly("other");
    }
}
