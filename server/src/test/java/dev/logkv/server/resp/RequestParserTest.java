package dev.logkv.server.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.resp.RequestFuzz.Parsed;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the parser with valid requests in arbitrary parts, and with each kind of invalid one. */
class RequestParserTest {

    @Test
    void next_randomRequestsInRandomPieces_returnsThem() {
        Budget budget = Budget.start(100);
        for (int round = 0; budget.allows(round); round++) {
            long seed = Effort.seed(0) + round;
            var random = new SplittableRandom(seed);
            List<List<String>> requests = Stream.generate(() -> request(random)).limit(5).toList();
            int pieceBytesMax = 2 << random.nextInt(16);
            assertThat(
                            RequestFuzz.parse(
                                    RequestFuzz.encode(requests),
                                    true,
                                    () -> random.nextInt(1, pieceBytesMax)))
                    .as("seed %s", seed)
                    .isEqualTo(new Parsed(requests, ""));
        }
    }

    @Test
    void next_inlineRequests_followsTheQuotingRules() {
        assertThat(parse("\r\n  set\t\"a b\\x41\\n\\\"\" 'c\\'\\n' \"\"\nPING\r\n", true))
                .isEqualTo(
                        new Parsed(
                                List.of(List.of("set", "a bA\n\"", "c'\\n", ""), List.of("PING")),
                                ""));
    }

    @Test
    void next_emptyAndNullArrays_areSkipped() {
        assertThat(parse("*0\r\n*-1\r\nPING\r\n", true).requests())
                .containsExactly(List.of("PING"));
    }

    @Test
    void next_malformedRequest_namesTheProblem() {
        assertRefused("*x\r\n", true, "invalid multibulk length");
        assertRefused("*1048577\r\n", true, "invalid multibulk length");
        assertRefused("*18446744073709551617\r\n", true, "invalid multibulk length");
        assertRefused("*1\r\n:1\r\n", true, "expected '$', got ':'");
        assertRefused("*1\r\n$-1\r\n", true, "invalid bulk length");
        assertRefused("*1\r\n$536870913\r\n", true, "invalid bulk length: 536,870,913 bytes");
        assertRefused("*1\r\n$1\r\nab\r\n", true, "a bulk string is longer than its declared");
        assertRefused("get \"a\r\n", true, "unbalanced quotes in request");
        assertRefused("get \"a\"b\r\n", true, "unbalanced quotes in request");
        assertRefused("x".repeat((64 << 10) + 1), true, "too big inline request");
        assertRefused("POST / HTTP/1.1\r\n", true, "this port speaks the Redis protocol");
    }

    @Test
    void next_beforeAuthentication_allowsTenArgumentsOf16KiB() {
        List<List<String>> largest =
                List.of(Stream.generate(() -> "x".repeat(16 << 10)).limit(10).toList());
        assertThat(parse(Text.of(RequestFuzz.encode(largest)), false).requests())
                .isEqualTo(largest);
        assertRefused("*11\r\n", false, "unauthenticated multibulk length");
        assertRefused("a ".repeat(11) + "\r\n", false, "unauthenticated multibulk length");
        assertRefused("*1\r\n$16385\r\n", false, "unauthenticated bulk length");
    }

    @Test
    void retainedBytes_hugeAnnouncedLengths_followsTheBytesReceived() throws ProtocolException {
        var parser = new RequestParser(RequestFuzz.BULK_BYTES_MAX);
        parser.append(Text.bytes("*1048576\r\n$536870912\r\n"));
        for (long received = 1_000; received <= 1_000_000; received += 1_000) {
            parser.append(new byte[1_000]);
            assertThat(parser.next(true)).isNull();
            assertThat(parser.retainedBytes()).isBetween(received, 2 * received);
        }
        parser.clear();
        assertThat(parser.retainedBytes()).isZero();
    }

    private static void assertRefused(String input, boolean authenticated, String problem) {
        Parsed parsed = parse("PING\r\n" + input + "PING\r\n", authenticated);
        assertThat(parsed.requests()).containsExactly(List.of("PING"));
        assertThat(parsed.error()).startsWith("ERR Protocol error: " + problem);
    }

    private static Parsed parse(String input, boolean authenticated) {
        return RequestFuzz.parse(Text.bytes(input), authenticated, () -> 7);
    }

    private static List<String> request(SplittableRandom random) {
        return Stream.generate(() -> argument(random))
                .limit(1 + random.nextInt(1 << random.nextInt(8)))
                .toList();
    }

    /** Returns bytes of which many have a meaning in the protocol. */
    private static String argument(SplittableRandom random) {
        String alphabet = "\r\n*$-1\0\377 \"";
        var argument = new StringBuilder();
        for (int i = random.nextInt(1 << random.nextInt(13)); i > 0; i--) {
            argument.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return argument.toString();
    }
}
