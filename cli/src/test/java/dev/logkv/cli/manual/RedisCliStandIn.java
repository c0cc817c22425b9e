package dev.logkv.cli.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.build.Utf8;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** As much of {@code redis-cli [-c] -p PORT [COMMAND]} as the tutorials use. */
final class RedisCliStandIn {
    private RedisCliStandIn() {}

    public static void main(String[] arguments) throws IOException {
        List<String> words = List.of(arguments);
        boolean follows = words.getFirst().equals("-c");
        int portIndex = words.indexOf("-p") + 1;
        int port = Integer.parseInt(words.get(portIndex));
        List<String> command = words.subList(portIndex + 1, words.size());
        if (command.isEmpty()) {
            new String(System.in.readAllBytes(), UTF_8)
                    .lines()
                    .forEach(
                            line ->
                                    System.out.println(
                                            send(port, follows, List.of(line.split(" ")))));
        } else {
            System.out.println(send(port, follows, command));
        }
    }

    private static String send(int port, boolean follows, List<String> command) {
        try (var client = new RespClient(new InetSocketAddress("127.0.0.1", port))) {
            Reply reply = client.ask(command.stream().map(Utf8::bytes).toArray());
            if (follows && reply.errorCode().equals("MOVED")) {
                return send(reply.movedTo().getPort(), true, command);
            }
            String text = new String(reply.text().getBytes(ISO_8859_1), UTF_8);
            return switch (reply.type()) {
                case '_' -> "(nil)";
                case ':' -> "(integer) " + text;
                case '-' -> "(error) " + text;
                case '+' -> text;
                case '$' -> '"' + text + '"';
                default -> throw new UnsupportedOperationException("the reply to " + command);
            };
        }
    }
}
