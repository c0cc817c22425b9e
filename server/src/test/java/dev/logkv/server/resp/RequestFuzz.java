package dev.logkv.server.resp;

import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * The fuzz target for requests. Any input must give requests and at most one {@link
 * ProtocolException}, however it is split, and the requests must survive a round trip.
 */
public final class RequestFuzz {
    static final int BULK_BYTES_MAX = 512 << 20;

    /** The most that one received byte may retain: itself in an array of its own. */
    private static final int RETAINED_PER_BYTE_MAX = 33;

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "resp",
                    RequestFuzz.class,
                    RequestFuzz::fuzzerTestOneInput,
                    Stream.of(
                                    "*3\r\n$3\r\nSET\r\n$3\r\nbtc\r\n$7\r\n4411.99\r\n*1\r\n$4\r\nPING\r\n",
                                    "*0\r\n*-1\r\n*2\r\n$0\r\n\r\n$4\r\n\r\n\r\n\r\n",
                                    "*1048576\r\n$536870912\r\nthe rest never arrives",
                                    "\r\nset \"a\\x41\\n\\\"\" 'b\\'c' d\nPING\r\n",
                                    "PING\r\nGET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
                            .map(Text::bytes)
                            .toList());

    /**
     * What a parser made of an input.
     *
     * @param error the reply to the malformed request that ended it; empty if there was none
     */
    record Parsed(List<List<String>> requests, String error) {}

    private RequestFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var random = new SplittableRandom(Arrays.hashCode(input));
        for (boolean authenticated : new boolean[] {true, false}) {
            FuzzOracle.reads(input.length, () -> parse(input, authenticated, () -> input.length));
            Parsed whole = parse(input, authenticated, () -> input.length);
            require(whole.equals(parse(input, authenticated, () -> 1)), "single bytes differ");
            require(
                    whole.equals(parse(input, authenticated, () -> random.nextInt(1, 40))),
                    "a random split differs");
            require(
                    parse(encode(whole.requests()), true, () -> Integer.MAX_VALUE)
                            .equals(new Parsed(whole.requests(), "")),
                    "the round trip differs");
        }
    }

    /** Parses input that arrives in parts, and checks the retained memory after each. */
    static Parsed parse(byte[] input, boolean authenticated, IntSupplier pieceBytes) {
        var parser = new RequestParser(BULK_BYTES_MAX);
        var requests = new ArrayList<List<String>>();
        try {
            for (int from = 0; from < input.length; ) {
                int to = from + Math.min(pieceBytes.getAsInt(), input.length - from);
                parser.append(Arrays.copyOfRange(input, from, to));
                from = to;
                for (byte[][] request; (request = parser.next(authenticated)) != null; ) {
                    require(request.length > 0, "an empty request");
                    requests.add(Arrays.stream(request).map(Text::of).toList());
                }
                require(parser.queuedBytes() == 0, "input was left unparsed");
                require(
                        parser.retainedBytes() <= (long) RETAINED_PER_BYTE_MAX * to,
                        "the retained memory exceeds the input");
            }
        } catch (ProtocolException e) {
            return new Parsed(requests, e.reply());
        }
        return new Parsed(requests, "");
    }

    static byte[] encode(List<List<String>> requests) {
        var text = new StringBuilder();
        for (List<String> request : requests) {
            text.append('*').append(request.size()).append("\r\n");
            for (String argument : request) {
                text.append('$').append(argument.length()).append("\r\n");
                text.append(argument).append("\r\n");
            }
        }
        return Text.bytes(text.toString());
    }
}
