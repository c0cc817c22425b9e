package dev.logkv.server.type.generic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.rdb.DocumentPayloads;
import dev.logkv.server.rdb.PayloadWriter;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.util.HexFormat;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code DUMP} and {@code RESTORE}. */
@Tag("slow")
@Tag("portable")
class DumpCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @CsvSource({
        "APPEND k #-0123456789012345678901234567890, GET k",
        "RPUSH k #, LRANGE k 0 -1",
        "SADD k #, SORT k",
        "ZADD k #.1 m#, ZRANGE k 0 -1 WITHSCORES",
        "HSET k f# #, HGETALL k",
        "HSETEX k EX # FIELDS 1 f# v, HPEXPIRETIME k FIELDS 3 f1 f2 f300",
        "XADD k #-1 f# v, XRANGE k - +"
    })
    void restore_ofADump_givesTheSameValue(String write, String read) {
        for (int i = 1; i <= 300; i++) {
            server.run(write.replace("#", "" + i));
            if (i == 2 || i == 300) {
                assertSurvives(read);
            }
        }
        server.run("DEL k");
        assertThat(server.elements()).isZero();
    }

    @Test
    void restore_ofAStream_keepsGroupsAndPendingEntries() {
        Stream.of(
                        "XADD k 1-1 a b",
                        "XADD k 2-0 a c",
                        "XADD k 3-0 a d",
                        "XGROUP CREATE k g 0",
                        "XREADGROUP GROUP g ann STREAMS k >",
                        "XCLAIM k g bob 0 2-0 RETRYCOUNT 7",
                        "XDEL k 3-0")
                .forEach(server::run);
        server.advance(500);

        assertSurvives("XINFO STREAM k FULL");
    }

    @Test
    void restore_withOptions_setsTheDeadlineOrRefuses() {
        server.run("SET k v");
        String dump = server.run("DUMP k");

        assertThat(restore(0, dump)).startsWith("-BUSYKEY");
        assertThat(restore(-1, dump, "REPLACE")).contains("Invalid TTL");
        assertThat(restore(Long.MAX_VALUE, dump, "REPLACE")).contains("invalid expire time");
        assertThat(restore(0, dump, "FREQ", 256)).contains("Invalid FREQ");
        assertThat(restore(0, dump, "FREQ", 1, "IDLETIME", 1)).contains("syntax");
        assertThat(restore(0, dump.replace('v', 'w'), "REPLACE")).contains("checksum");
        restore(70, dump, "REPLACE", "IDLETIME", 5);
        server.expect("PTTL k", ":70");
        restore(TestServer.START_MILLIS + 9, dump, "REPLACE", "ABSTTL");
        server.expect("PTTL k", ":9");
        restore(1, dump, "REPLACE", "ABSTTL");
        server.expect("DUMP k", "nil");
    }

    @Test
    void restore_ofExpiredFields_leavesNothing() {
        server.run("HSETEX k PX 10 FIELDS 1 f v");
        String dump = server.run("DUMP k");
        restore(1, dump, "REPLACE", "ABSTTL");
        server.advance(11);

        assertThat(restore(0, dump)).isEqualTo("+OK");

        server.expect("DBSIZE", ":0");
        assertThat(server.elements() + server.entries("redis.expiry")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 2", "1, 2", "9223372036854775807, 1"})
    void restore_ofAMalformedSet_keepsTheOldValue(long declared, int members) {
        var payload = new StringBuilder();
        var out = new PayloadWriter(part -> payload.append(Text.of(part)));
        out.begin(RdbElements.Shape.SET, declared);
        IntStream.range(0, members).forEach(_ -> out.string(Text.bytes("same")));
        out.finish();
        server.run("SET k old");

        assertThat(restore(0, payload, "REPLACE")).isEqualTo("-ERR Bad data format");
        server.expect("GET k", "old");
    }

    @ParameterizedTest
    @CsvSource({
        // Type 99 in RDB version 99, and an empty value of a module. Both end with their checksums.
        "63006300fac16251902a63c7, the record type 99",
        "0700000c00ccfe184247ed2218, the type AAAAAAAAA"
    })
    void restore_ofAnUnsupportedType_namesItUnlessThePayloadIsCorrupt(String hex, String type) {
        byte[] payload = HexFormat.of().parseHex(hex);

        assertThat(restore(0, Text.of(payload)))
                .startsWith("-ERR Bad data format: " + type + " is not supported")
                .contains("newer Redis");
        payload[1]++;
        assertThat(restore(0, Text.of(payload)))
                .isEqualTo("-ERR DUMP payload version or checksum are wrong");
    }

    @Test
    void dump_ofADocument_hasItsTextInVersion3_atAnySize() {
        server.restart(options -> options.jsonType(true));
        server.run("JSON.SET k $ [1]");

        assertThat(HexFormat.of().formatHex(Text.bytes(server.run("DUMP k"))))
                .startsWith("07" + "8145e25238df912c03" + "05" + "035b315d" + "00" + "0900");
        assertSurvives("JSON.GET k");
        server.run("JSON.ARRAPPEND k $" + " 123456789".repeat(3000));
        assertSurvives("JSON.GET k");
        server.expect("JSON.ARRLEN k", ":3001");
    }

    @Test
    void restore_ofADocument_needsTheJsonType() {
        String cbor =
                Text.of(DocumentPayloads.of(4, DocumentPayloads.hex("a1 6161 d840 4107"), ""));

        server.restart(options -> options.jsonType(false));
        assertThat(restore(0, cbor))
                .startsWith("-ERR Bad data format: the type ReJSON-RL is not supported")
                .contains("--no-json-type");
        server.restart(options -> options.jsonType(true));
        assertThat(restore(70, cbor)).isEqualTo("+OK");

        server.expect("JSON.GET k", "{\"a\":[7]}");
        server.expect("PTTL k", ":70");
    }

    @ParameterizedTest
    @CsvSource({
        "3, 5b31, ERR invalid JSON",
        "4, 61ff, ERR invalid UTF-8",
        "4, 8201, ERR Bad data format",
        "5, 31, ERR Bad data format: version 5 of the type ReJSON-RL is not supported"
    })
    void restore_ofAnUnreadableDocument_keepsTheOldValue(int version, String hex, String error) {
        server.restart(options -> options.jsonType(true));
        server.run("SET k old");
        byte[] payload = DocumentPayloads.of(version, DocumentPayloads.hex(hex), "");

        assertThat(restore(0, Text.of(payload), "REPLACE")).startsWith("-" + error);
        server.expect("GET k", "old");
    }

    private void assertSurvives(String read) {
        String before = server.run(read);
        assertThat(before).doesNotStartWith("-");
        assertThat(restore(0, server.run("DUMP k"), "REPLACE")).isEqualTo("+OK");
        server.expect(read, before);
    }

    private String restore(Object... arguments) {
        return server.client()
                .call(Stream.concat(Stream.of("RESTORE", "k"), Stream.of(arguments)).toArray());
    }
}
