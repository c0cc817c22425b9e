package dev.logkv.server.type.stream;

import static dev.logkv.server.type.Transcript.expect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code XREAD} and {@code XREADGROUP} with {@code BLOCK}. */
class StreamBlockingTest {
    private static final String GROUP_READ = "XREADGROUP GROUP g c BLOCK 0 STREAMS s >";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void add_withSeveralReaders_servesAllThatItConcerns() {
        RespClient list = server.block("BLPOP s 0");
        server.run("XADD s 1 f v");
        RespClient ahead = server.block("XREAD BLOCK 0 STREAMS s 2");
        RespClient first = server.block("XREAD BLOCK 0 STREAMS other s $ $");
        RespClient second = server.block("XREAD BLOCK 0 STREAMS s s 1 1");

        server.run("XADD s 2 f v");
        assertThat(List.of(first.read(), second.read())).containsOnly("[[s, [[2-0, [f, v]]]]]");
        server.run("XADD s 3 f v");
        assertThat(ahead.read()).isEqualTo("[[s, [[3-0, [f, v]]]]]");
        server.run("DEL s");
        server.run("RPUSH s a");
        assertThat(list.read()).isEqualTo("[s, a]");
    }

    @Test
    void read_whoseKeyIsReplaced_keepsWaitingAfterTheSameId() {
        server.run("XADD s 5 f v");
        RespClient reader = server.block("XREAD BLOCK 0 STREAMS s $");
        expect(
                server,
                """
                SET s string => +OK
                DEL s => :1
                XADD s 4 f v => 4-0
                XADD s MAXLEN 0 6 f v => 6-0
                XADD s 7 f v => 7-0
                """);
        assertThat(reader.read()).isEqualTo("[[s, [[7-0, [f, v]]]]]");
    }

    @Test
    void read_withPlus_returnsTheLastEntryAtOnce() {
        expect(
                server,
                """
                XREAD STREAMS s + => *nil
                XADD s 0-1 f v => 0-1
                XREAD BLOCK 0 STREAMS s + => [[s, [[0-1, [f, v]]]]]
                XADD s 2 f v => 2-0
                XREAD COUNT 5 STREAMS s absent s + + 0 => [[s, [[2-0, [f, v]]]], [s, [[0-1, [f, v]], [2-0, [f, v]]]]]
                XDEL s 2 => :1
                XREAD STREAMS s + => [[s, [[0-1, [f, v]]]]]
                XDEL s 0-1 => :1
                XREAD STREAMS s + => *nil
                XGROUP CREATE s g 0 => +OK
                """);
        assertThat(server.run("XREADGROUP GROUP g c STREAMS s +")).startsWith("-ERR The + ID is");
    }

    @Test
    void read_withPlusOnAnEmptyStream_waitsAndReturnsOnlyTheLastEntry() {
        server.run("XADD s MAXLEN 0 9 f v");
        RespClient reader = server.block("XREAD BLOCK 0 STREAMS other s + +");

        Stream.of("MULTI", "DEL s", "XADD s 1 f v", "XADD s 2 f v", "EXEC").forEach(server::run);

        assertThat(reader.read()).isEqualTo("[[s, [[2-0, [f, v]]]]]");
    }

    @Test
    void groupReaders_thatGetNothing_keepTheirPlaces() {
        server.run("XGROUP CREATE s g $ MKSTREAM");
        server.run("XGROUP CREATE s h $");
        List<RespClient> readers =
                Stream.generate(() -> server.block(GROUP_READ)).limit(3).toList();
        RespClient other = server.block("XREADGROUP GROUP h c BLOCK 0 STREAMS s >");

        for (int id = 1; id <= readers.size(); id++) {
            server.run("XADD s " + id + " f v");
            assertThat(readers.get(id - 1).read()).isEqualTo("[[s, [[" + id + "-0, [f, v]]]]]");
        }
        assertThat(other.read()).isEqualTo("[[s, [[1-0, [f, v]]]]]");

        RespClient rewound = server.block(GROUP_READ);
        server.run("XGROUP SETID s g 2");
        assertThat(rewound.read()).isEqualTo("[[s, [[3-0, [f, v]]]]]");
    }

    @Test
    void readers_ofInterleavedGroups_areServedInOrderWithinEach() {
        server.run("XGROUP CREATE s g $ MKSTREAM");
        server.run("XGROUP CREATE s h $");
        List<RespClient> readers =
                Stream.of("g", "h", "g", "h", "g")
                        .map(group ->
                                "XREADGROUP GROUP " + group + " c COUNT 1 BLOCK 0 STREAMS s >")
                        .map(server::block)
                        .toList();
        List.of("MULTI", "XADD s 1 f v", "XADD s 2 f v", "EXEC", "XADD s 3 f v")
                .forEach(server::run);

        for (int i = 0; i < readers.size(); i++) {
            assertThat(readers.get(i).read()).isEqualTo("[[s, [[" + (i / 2 + 1) + "-0, [f, v]]]]]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"DEL s", "SET s v", "FLUSHALL", "SWAPDB 0 1", "RENAME s t", "PEXPIRE s 1"})
    void groupReader_whoseStreamGoes_getsAnError(String command) {
        server.run("XGROUP CREATE s g $ MKSTREAM");
        RespClient reader = server.block(GROUP_READ);
        server.run(command);
        server.advance(2);
        assertThat(reader.read()).isEqualTo("-UNBLOCKED the stream key no longer exists");
    }

    @Test
    void groupReader_whoseGroupIsDestroyed_getsAnError() {
        server.run("XGROUP CREATE s g $ MKSTREAM");
        RespClient reader = server.block(GROUP_READ);
        server.run("XGROUP DESTROY s g");
        assertThat(reader.read())
                .isEqualTo(
                        "-NOGROUP the consumer group this client was blocked on no longer exists");
    }

    @Test
    void read_thatTimesOutOrCannotWait_repliesWithNull() {
        expect(
                server,
                """
                XREAD BLOCK 1 STREAMS s $ => *nil
                XREAD BLOCK -1 STREAMS s $ => -ERR timeout is negative
                MULTI => +OK
                XREAD BLOCK 0 STREAMS s $ => +QUEUED
                EXEC => [*nil]
                """);
    }
}
