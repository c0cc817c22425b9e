package dev.logkv.server.control.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code COMMAND}. */
class CommandTableCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void command_inBothProtocols_describesEveryCommand() {
        int count = Integer.parseInt(server.run("COMMAND COUNT").substring(1));
        for (String protocol : List.of("2", "3")) {
            server.run("HELLO " + protocol);
            assertThat(server.client().list("COMMAND")).hasSize(count);
            assertThat(server.client().list("COMMAND", "DOCS"))
                    .hasSize(2 * count)
                    .contains("set", "kv.scan");
            server.expect("PING", "+PONG");
        }
    }

    @Test
    void info_namedCommands_giveFlagsAndKeys() {
        server.expect(
                "COMMAND INFO GET nosuch",
                "[[get, :2, [+readonly, +fast], :1, :1, :1, [+@read, +@string, +@fast], [], [[flags, [+RO, +access], begin_search, [type, index, spec, [index, :1]], find_keys, [type, range, spec, [lastkey, :0, keystep, :1, limit, :0]]]], []], nil]");
        assertThat(server.run("COMMAND INFO lmpop"))
                .contains("[+write, +movablekeys], :0, :0, :0", "keynum");
        assertThat(server.run("COMMAND INFO config|get")).startsWith("[[config|get, :-3, ");
        assertThat(server.run("COMMAND INFO kv.get"))
                .startsWith(
                        "[[kv.get, :3, [+readonly, +fast], :1, :1, :1, [+@read, +@fast, +@bucket], ");
    }

    @Test
    void docs_syntax_becomesATreeOfArguments() {
        server.expect(
                "COMMAND DOCS nosuch mset",
                "[mset, [summary, MSET key value [key value ...], group, string, arguments, [[name, key_value, type, block, flags, [+multiple], arguments, [[name, key, type, string], [name, value, type, string]]]]]]");
        assertThat(server.run("COMMAND DOCS flushdb"))
                .contains(
                        "type, oneof, flags, [+optional], arguments, [[name, async, type, pure-token, token, ASYNC], [name, sync, type, pure-token, token, SYNC]]");
    }

    @Test
    void list_eachFilter_selectsNames() {
        server.expect(
                "COMMAND LIST FILTERBY PATTERN SLOWLOG|*e?",
                "[slowlog|get, slowlog|len, slowlog|reset]");
        server.expect(
                "COMMAND LIST FILTERBY ACLCAT transaction",
                "[multi, exec, discard, watch, unwatch]");
        server.expect("COMMAND LIST FILTERBY MODULE x", "[]");
        server.expect("COMMAND LIST FILTERBY x y", "-ERR syntax error");
        assertThat(server.client().list("COMMAND", "LIST"))
                .contains("get", "client", "client|list");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET a                  | [a, [RO, access]]",
                "EXISTS a               | [a, [RO]]",
                "SET a 1                | [a, [OW, update]]",
                "SET a 1 GET            | [a, [RW, access, update]]",
                "LMOVE a b LEFT RIGHT   | [a, [RW, access, delete]], [b, [RW, insert]]",
                "SORT a STORE b         | [a, [RO, access]], [b, [OW, update]]",
                "ZUNIONSTORE a 1 b      | [a, [OW, update]], [b, [RO, access]]"
            })
    void getKeysAndFlags_request_saysWhatItDoesToEachKey(String request, String keys) {
        assertThat(server.run("COMMAND GETKEYSANDFLAGS " + request).replace("+", ""))
                .isEqualTo("[" + keys + "]");
    }

    @Test
    void info_ofKeysWithDifferentFlags_hasASpecificationForEach() {
        assertThat(server.run("COMMAND INFO bitop"))
                .contains(
                        "[flags, [+OW, +update], begin_search, [type, index, spec, [index, :2]], find_keys, [type, range, spec, [lastkey, :0,",
                        "[flags, [+RO, +access], begin_search, [type, index, spec, [index, :3]], find_keys, [type, range, spec, [lastkey, :-1,");
        assertThat(server.run("COMMAND INFO xread")).contains("begin_search, [type, unknown,");
    }

    @Test
    void getKeys_request_returnsItsKeysOrAnError() {
        server.expect("COMMAND GETKEYS MSET a 1 b 2", "[a, b]");
        server.expect("COMMAND GETKEYS BLMPOP 0 2 a b LEFT", "[a, b]");
        server.expect(
                "COMMAND GETKEYS LMPOP 9 a LEFT", "-ERR Invalid arguments specified for command");
        server.expect(
                "COMMAND GETKEYS GET a b",
                "-ERR Invalid number of arguments specified for command");
        server.expect("COMMAND GETKEYS KV.GET bucket key", "[bucket]");
        server.expect("COMMAND GETKEYS ECHO text", "-ERR The command has no key arguments");
        server.expect("COMMAND GETKEYS NOSUCH a", "-ERR Invalid command specified");
    }
}
