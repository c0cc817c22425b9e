package dev.logkv.server.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the shortcuts for large documents with plain collections. */
@Tag("slow")
@Tag("portable")
class LargeDocumentTest {
    private static final List<String> VALUES =
            List.of(
                    "1",
                    "\"a,]\\\\\"",
                    "\"\\\",[\"",
                    "[]",
                    "{\"a\":[1,{\"b\":\"}\"}]}",
                    "[" + "7,".repeat(5_000) + "7]");

    @RegisterExtension final TestServer server = new TestServer();

    private final Random random = new Random(Effort.seed(1));

    @Test
    void lastArray_underRandomEdits_keepsItsCountAndElements() {
        var list = new ArrayList<>(Collections.nCopies(5_000, "0"));
        server.run("JSON.SET k $ {\"head\":\"\",\"log\":{\"all\":" + array(list) + "}}");
        for (int step = 0; step < Effort.of(400, 20_000); step++) {
            String value = VALUES.get(random.nextInt(VALUES.size()));
            int index = list.size() - 1 - random.nextInt(4);
            switch (random.nextInt(7)) {
                case 0, 1 -> {
                    list.add(value);
                    server.run("JSON.ARRAPPEND k $.log['all','all'] " + value);
                }
                case 2, 3 -> server.expect("JSON.ARRPOP k .log.all " + index, list.remove(index));
                case 4 -> {
                    list.add(index, value);
                    server.run("JSON.ARRINSERT k .log.all " + index + " " + value);
                }
                case 5 -> {
                    if (list.getLast().endsWith("7]")) {
                        list.add(list.removeLast().replace("]", ",7]"));
                        server.run("JSON.ARRAPPEND k $.log.all[-1] 7");
                    }
                }
                default ->
                        List.of(
                                        "JSON.SET k $.head " + value,
                                        "JSON.SET k $.log.after 1",
                                        "JSON.DEL k $.log.after")
                                .subList(0, random.nextBoolean() ? 1 : 3)
                                .forEach(server::run);
            }
            server.expect("JSON.ARRLEN k .log.all", ":" + list.size());
            server.expect(
                    "JSON.GET k $.log.all[-3:]", array(list.subList(list.size() - 3, list.size())));
            server.expect(
                    "JSON.GET k $.log.all[4000,-1,2,9999]",
                    array(List.of(list.get(4000), list.getLast(), list.get(2))));
        }
    }

    @Test
    void mset_withARepeatedKey_equalsItsSingleWrites() {
        String users =
                IntStream.range(0, 600)
                        .mapToObj(i -> "\"u" + i + "\":{\"a\":[0]}")
                        .collect(Collectors.joining(",", "{\"users\":{", "}}"));
        server.run("JSON.MSET together $ " + users + " alone $ " + users);
        for (int round = 0; round < Effort.of(20, 1_000); round++) {
            var command = new StringBuilder("JSON.MSET");
            for (int i = 0; i < 20; i++) {
                String path =
                        "$.users.u"
                                + (590 + random.nextInt(15 + round))
                                + List.of("", "", ".a", ".b", ".a[0]", ".a.a")
                                        .get(random.nextInt(6));
                String value = List.of("{}", "{\"a\":[1]}", "[2]").get(random.nextInt(3));
                if (server.run("JSON.SET alone " + path + " " + value).equals("+OK")) {
                    command.append(" together ").append(path).append(' ').append(value);
                }
            }
            server.expect(command.toString(), "+OK");
            String expected = server.run("JSON.GET alone");
            server.expect("JSON.GET together", expected);
            server.expect(
                    "JSON.OBJLEN together .users",
                    ":"
                            + Pattern.compile("\"u\\d+\"")
                                    .matcher(expected)
                                    .results()
                                    .map(found -> found.group())
                                    .distinct()
                                    .count());
        }
    }

    @Test
    void commands_withManyNamesOfALargeObject_stayWithinTheScanLimit() {
        server.run(
                IntStream.range(0, 4_000)
                        .mapToObj(i -> "\"u" + i + "\":\"" + "x".repeat(200) + "\"")
                        .collect(Collectors.joining(",", "JSON.SET k $ {", ",\"z\":0}")));
        List<String> names = IntStream.range(0, 500).mapToObj(i -> "u" + (3_999 - i)).toList();

        server.expect(
                names.stream()
                        .map(name -> " k $." + name + " 1")
                        .collect(Collectors.joining("", "JSON.MSET", "")),
                "+OK");
        server.expect(
                "JSON.GET k $['" + String.join("','", names) + "']",
                array(Collections.nCopies(500, "1")));
        assertThat(server.run("JSON.GET k ." + String.join(" .", names))).endsWith("\".u3500\":1}");
        assertThat(
                        server.client()
                                .list(
                                        (Object[])
                                                ("JSON.MGET" + " k".repeat(500) + " .z")
                                                        .split(" ")))
                .containsOnly("0");
        assertThat(
                        server.run(
                                "JSON.GET k"
                                        + IntStream.range(0, 500)
                                                .mapToObj(i -> " $..n" + i)
                                                .collect(Collectors.joining())))
                .contains("visits too many values");
    }

    @Test
    void mset_withListsAndDependentWrites_findsEveryMember() {
        server.run(
                IntStream.range(0, 9_000)
                        .mapToObj(i -> ",\"k" + i + "\":123456789")
                        .collect(
                                Collectors.joining(
                                        "", "JSON.SET u $ {\"c\":0", ",\"a\":1,\"b\":2}")));
        server.run("JSON.SET v $ {\"c\":1,\"d\":2}");

        server.expect(
                "JSON.MSET u $['a','b'] 5 u $.a 6 v $['c','d'] 7 u $.c 8"
                        + " u $.k8999 1".repeat(150),
                "+OK");

        server.expect("JSON.OBJLEN u", ":9003");
        server.expect("JSON.GET u $['a','b','c']", "[6,5,8]");
    }

    private static String array(List<String> elements) {
        return "[" + String.join(",", elements) + "]";
    }
}
