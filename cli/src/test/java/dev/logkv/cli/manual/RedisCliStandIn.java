package dev.logkv.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;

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
        try (var connection = new Connection("127.0.0.1", port)) {
            connection.setSoTimeout(60_000);
            connection.sendCommand(
                    () -> command.getFirst().getBytes(UTF_8),
                    command.stream().skip(1).toArray(String[]::new));
            return switch (connection.getOne()) {
                case null -> "(nil)";
                case Long number -> "(integer) " + number;
                case byte[] bytes -> quoted(new String(bytes, UTF_8));
                default -> throw new UnsupportedOperationException("the reply to " + command);
            };
        } catch (JedisDataException e) {
            return follows && e instanceof JedisMovedDataException moved
                    ? send(moved.getTargetNode().getPort(), true, command)
                    : "(error) " + e.getMessage();
        }
    }

    /** Jedis does not distinguish a status from a bulk string. */
    private static String quoted(String reply) {
        return reply.equals("OK") || reply.equals("PONG") ? reply : '"' + reply + '"';
    }
}
