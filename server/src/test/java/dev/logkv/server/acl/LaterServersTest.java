package dev.logkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rules that Redis 7.2 to 8.8 and Valkey write. */
class LaterServersTest extends AclServer {
    private static final String NO_DATABASE = "-NOPERM No permissions to access database";

    @Test
    void rules_aboutAbsentCommands_neitherGrantNorDenyOthers() {
        String rules =
                "+@json +@array +JSON.GET +ft.config|get +vadd +hotkeys +commandlog|get +client|capa";
        RespClient client = user("~* alldbs -@all " + rules);
        assertThat(client.run("GET k")).isEqualTo(noCommand("get"));
        assertThat(client.run("CLIENT ID")).isEqualTo(noCommand("client|id"));
        assertThat(user("~* +@all " + rules.replace('+', '-')).run("SET k v")).isEqualTo("+OK");
    }

    @Test
    void databases_selectedOrNamed_mustBeGranted() {
        RespClient client = user("~* bucket~* &* db=3 db=2,1 +@all");
        for (String command :
                List.of(
                        "GET k",
                        "DBSIZE",
                        "KEYS *",
                        "SCAN 0",
                        "RANDOMKEY",
                        "WATCH k",
                        "FLUSHDB",
                        "MOVE k 1",
                        "SELECT 3")) {
            assertThat(client.run(command)).as(command).isEqualTo(NO_DATABASE);
        }
        client.send("SELECT", 1).send("SET", "db", "v");
        assertThat(List.of(client.read(), client.read())).containsOnly("+OK");
        for (String command :
                List.of(
                        "MOVE db 0",
                        "COPY db c DB 2 REPLACE db 0",
                        "SWAPDB 0 1",
                        "SWAPDB 1 0",
                        "FLUSHALL")) {
            assertThat(client.run(command)).as(command).isEqualTo(NO_DATABASE);
        }
        assertThat(client.run("COPY db 0 DB 2")).isEqualTo(":1");
        assertThat(client.run("SELECT x")).startsWith("-ERR");
        assertThat(server.run("ACL LIST")).contains("&* db=1,2 +@all");
        assertThat(server.run("ACL GETUSER u")).contains("databases", "db=1,2", "buckets");
        assertThat(user("~* resetdbs +@all").run("GET k")).isEqualTo(NO_DATABASE);
    }

    @Test
    void transaction_isCheckedInTheDatabaseThatItSelects() {
        RespClient client = user("db=0 ~* +@all -set (db=1 ~* +select +set)");
        for (String command :
                List.of("MULTI", "SELECT 1", "SET k v", "EXEC", "MULTI", "SELECT 0")) {
            assertThat(client.run(command)).as(command).doesNotContain("-");
        }
        assertThat(client.run("SET k v")).isEqualTo(NO_DATABASE);
        assertThat(client.run("EXEC")).startsWith("-EXECABORT");
        server.expect("EXISTS k", ":0");
    }
}
