package dev.logkv.server.type.generic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests SORT and SORT_RO. */
class SortCommandTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void sort_withOrderAndLimit_returnsThatPart() {
        server.expect("RPUSH l 10 9 -inf 1e0 1 0 -0", ":7");
        server.expect("SORT l", "[-inf, -0, 0, 1, 1e0, 9, 10]");
        server.expect("SORT_RO l DESC LIMIT 1 3", "[9, 1e0, 1]");
        server.expect("SORT l alpha desc asc LIMIT -5 2", "[-0, -inf]");
        server.expect("SORT l LIMIT 5 -2", "[9, 10]");
        server.expect("SORT l LIMIT 6 9223372036854775807", "[10]");
        server.expect("SORT l LIMIT 9223372036854775807 1", "[]");
        server.expect("SORT l LIMIT 0 0", "[]");
        server.expect("SORT none", "[]");
    }

    @Test
    void sort_ofNumbersThatStrtodAccepts_ordersThemByValue() {
        assertThat(server.client().call("RPUSH", "l", "0x10", " 2", "", "-1", "3\0x"))
                .isEqualTo(":5");
        assertThat(server.client().list("SORT", "l"))
                .containsExactly("-1", "", " 2", "3\0x", "0x10");
    }

    @Test
    void sort_withPatterns_looksUpStringsAndHashFields() {
        server.expect("RPUSH l a b c", ":3");
        server.expect("MSET w_a 2 w_b -1 w_c-> arrow", "+OK");
        server.expect("HSET h_a f 10", ":1");
        server.expect("HSET h_c f 9", ":1");
        server.expect("SORT l BY w_*", "[b, c, a]");
        server.expect("SORT l BY h_*->f", "[b, c, a]");
        server.expect("SORT l BY h_*->f ALPHA", "[b, a, c]");
        server.expect("SORT l BY h_* DESC", "[c, b, a]");
        server.expect("SORT l BY h_* DESC ALPHA", "[a, b, c]");
        server.expect("SORT l ALPHA GET # GET h_*->f", "[a, 10, b, nil, c, 9]");
        server.expect("SORT l ALPHA GET w_*->", "[nil, nil, arrow]");
        server.expect("SORT l ALPHA LIMIT 0 1 GET w_a GET w_*->f", "[nil, nil]");
    }

    @Test
    void sort_byAPatternWithoutAStar_keepsTheCollectionsOrder() {
        server.expect("RPUSH l c a d b", ":4");
        server.expect("ZADD z 1 c 2 a 3 d 4 b", ":4");
        for (String key : List.of("l", "z")) {
            server.expect("SORT " + key + " BY nosort", "[c, a, d, b]");
            server.expect("SORT " + key + " BY nosort BY w_* LIMIT 1 2", "[a, d]");
            server.expect("SORT " + key + " BY nosort DESC LIMIT 1 5", "[d, a, c]");
            server.expect("SORT " + key + " BY nosort DESC LIMIT 4 1", "[]");
        }
        server.expect("SADD s c a d b", ":4");
        assertThat(server.client().list("SORT", "s", "BY", "nosort", "LIMIT", 1, 2))
                .isEqualTo(server.client().list("SMEMBERS", "s").subList(1, 3));
        server.expect("SORT s BY nosort STORE l", ":4");
        server.expect("LRANGE l 0 -1", "[a, b, c, d]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RPUSH", "SADD", "ZADD"})
    void store_ofALargeCollectionOntoItself_replacesItAndLeaksNothing(String add) {
        var command = new ArrayList<Object>(List.of(add, "k"));
        var sorted = new ArrayList<String>();
        for (int i = 0; i < 1_000; i++) {
            command.addAll(add.equals("ZADD") ? List.of(i, i * 7 % 1_000) : List.of(i * 7 % 1_000));
            sorted.add(Integer.toString(i));
        }
        assertThat(server.client().call(command.toArray())).isEqualTo(":1000");
        server.expect("EXPIRE k 100", ":1");
        server.expect("SORT k STORE k", ":1000");
        server.expect("TTL k", ":-1");
        assertThat(server.client().list("LPOP", "k", 999)).isEqualTo(sorted.subList(0, 999));
        assertThat(server.elements()).isZero();
    }

    @Test
    void store_ofMissingValues_storesEmptyStringsOrDeletesTheKey() {
        server.expect("RPUSH l 1 2", ":2");
        server.expect("SET v2 old", "+OK");
        server.expect("SORT l GET v* STORE v2", ":2");
        server.expect("LRANGE v2 0 -1", "[, old]");
        server.expect("SORT none STORE v2", ":0");
        server.expect("EXISTS v2", ":0");
    }

    @Test
    void sort_withInvalidInput_reportsTheFirstErrorAndStoresNothing() {
        server.expect("SET s v", "+OK");
        server.expect("RPUSH l 1 x", ":2");
        server.expect("SORT s LIMIT x", "-ERR syntax error");
        server.expect("SORT s LIMIT 0 x", "-ERR value is not an integer or out of range");
        server.expect("SORT s GET", "-ERR syntax error");
        server.expect("SORT_RO l STORE s", "-ERR syntax error");
        assertThat(server.run("SORT s")).startsWith("-WRONGTYPE");
        server.expect(
                "SORT l LIMIT 0 0 STORE s",
                "-ERR One or more scores can't be converted into double");
        server.expect("GET s", "v");
    }

    @Test
    void sort_beyondTheMemoryLimit_failsUnlessItNeedsOnlyAPart() {
        server.restart(options -> options.memoryBytes(64 << 20));
        String element = "x".repeat(100_000);
        for (int i = 1; i <= 100; i++) {
            server.expect("RPUSH l " + element, ":" + i);
        }
        assertThat(server.run("SORT l ALPHA LIMIT 0 1")).startsWith("-OOM");
        server.expect("SORT l BY nosort LIMIT 50 1", "[" + element + "]");
    }

    @Test
    void getKeys_ofSort_namesTheLastDestination() {
        server.expect("COMMAND GETKEYS SORT l", "[l]");
        server.expect("COMMAND GETKEYS SORT l BY store GET store LIMIT 0 1", "[l]");
        server.expect("COMMAND GETKEYS SORT l STORE a ALPHA store b", "[l, b]");
    }
}
