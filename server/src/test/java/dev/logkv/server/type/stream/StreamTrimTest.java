package dev.logkv.server.type.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests trims that share a round, and thus cursors and a range tombstone. */
class StreamTrimTest {
    @RegisterExtension final TestServer server = new TestServer();

    /** The ids of the first form are consecutive. */
    @ParameterizedTest
    @ValueSource(strings = {"1-N", "N-0"})
    void trims_inOneRound_leaveTheRightEntriesAndNodes(String form) {
        add(form, 1, 500, "");

        add(form, 501, 1000, "MAXLEN ~ 300 ");
        expectEntries(300, id(form, 701));
        assertThat(server.elements()).isEqualTo(300 + 1);

        add(form, 1001, 1250, "MAXLEN 120 ");
        expectEntries(120, id(form, 1131));
        assertThat(server.elements()).isEqualTo(120);
    }

    @Test
    void exactTrim_ofManyNodes_leaksNothing() {
        add("1-N", 1, 4000, "");

        server.expect("XTRIM s MAXLEN 250", ":3750");

        expectEntries(250, "1-3751");
        assertThat(server.elements()).isEqualTo(250 + 1);
    }

    @Test
    void add_belowTheRangeThatItsRoundHasTrimmed_isKept() {
        add("1-N", 1, 300, "");

        assertThat(transact(List.of("XTRIM s MAXLEN ~ 0", "XSETID s 1-1", "XADD s 1-2 f v")))
                .isEqualTo("[:300, +OK, 1-2]");

        expectEntries(1, "1-2");
        assertThat(server.elements()).isOne();
    }

    private void add(String form, int first, int last, String trim) {
        transact(
                IntStream.rangeClosed(first, last)
                        .mapToObj(i -> "XADD s " + trim + id(form, i) + " f v")
                        .toList());
    }

    private String transact(List<String> commands) {
        RespClient client = server.client();
        server.expect("MULTI", "+OK");
        commands.forEach(command -> client.send((Object[]) command.split(" ")));
        commands.forEach(_ -> assertThat(client.read()).isEqualTo("+QUEUED"));
        return server.run("EXEC");
    }

    private void expectEntries(int length, String firstId) {
        assertThat(server.run("XINFO STREAM s"))
                .startsWith("[length, :" + length + ",")
                .contains("recorded-first-entry-id, " + firstId + ",")
                .contains("first-entry, [" + firstId + ",");
    }

    private static String id(String form, int number) {
        return form.replace("N", Integer.toString(number));
    }
}
