package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A test's own connection to a server on loopback. It shares no code with the command. Strings
 * stand for their bytes in ISO 8859-1, and an error is its text after a minus sign.
 */
final class Server implements AutoCloseable {

    final int port;
    private final Map<Integer, Connection> connections = new ConcurrentHashMap<>();
    private String login = "";

    Server(int port) {
        this.port = port;
    }

    String url() {
        return "redis://" + login + "127.0.0.1:" + port;
    }

    /** Returns the same server with a user in its URL. */
    Server as(String user) {
        var server = new Server(port);
        server.login = user + "@";
        return server;
    }

    List<String> keys() {
        return ((List<?>) call("KEYS", "*")).stream().map(String.class::cast).toList();
    }

    /** Runs commands whose words are separated by spaces, and expects no error. */
    Server run(String... commands) {
        for (String command : commands) {
            assertThat(text(command)).as(command).doesNotMatch("-[A-Z].*");
        }
        return this;
    }

    /** Returns the reply to a command whose words are separated by spaces. */
    String text(String command) {
        return String.valueOf(call((Object[]) command.split(" ")));
    }

    /** Runs a command, and follows redirections. */
    Object call(Object... words) {
        Object reply = callAt(port, words);
        while (reply instanceof String error && error.startsWith("-MOVED")) {
            reply = callAt(Integer.parseInt(error.substring(error.lastIndexOf(':') + 1)), words);
        }
        return reply;
    }

    private Object callAt(int nodePort, Object... words) {
        var arguments = new CommandArguments(() -> bytes(words[0]));
        Stream.of(words).skip(1).forEach(word -> arguments.add(bytes(word)));
        try {
            return decode(
                    connections
                            .computeIfAbsent(nodePort, Server::connect)
                            .executeCommand(arguments));
        } catch (JedisDataException e) {
            return "-" + e.getMessage();
        } catch (JedisConnectionException e) {
            Optional.ofNullable(connections.remove(nodePort)).ifPresent(Connection::close);
            throw e;
        }
    }

    private static Connection connect(int port) {
        var connection = new Connection("127.0.0.1", port);
        connection.connect(); // which resets the timeout
        connection.setSoTimeout(60_000);
        return connection;
    }

    private static byte[] bytes(Object word) {
        return word.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Object decode(Object reply) {
        return switch (reply) {
            case byte[] bytes -> new String(bytes, StandardCharsets.ISO_8859_1);
            case List<?> list -> list.stream().map(Server::decode).toList();
            case null, default -> reply;
        };
    }

    /** Returns the type, the deadline and the whole value of a key that is not a stream. */
    List<Object> dump(String key) {
        Object type = call("TYPE", key);
        Object value =
                switch (type.toString()) {
                    case "string" -> call("GET", key);
                    case "list" -> call("LRANGE", key, 0, -1);
                    case "set" -> Set.copyOf((List<?>) call("SMEMBERS", key));
                    case "hash" -> pairs(call("HGETALL", key));
                    case "zset" -> scores(call("ZRANGE", key, 0, -1, "WITHSCORES"));
                    default -> type;
                };
        return List.of(type, call("PEXPIRETIME", key), value);
    }

    static Map<Object, Object> pairs(Object reply) {
        List<?> list = (List<?>) reply;
        Map<Object, Object> pairs = new HashMap<>();
        for (int i = 0; i < list.size(); i += 2) {
            pairs.put(list.get(i), list.get(i + 1));
        }
        return pairs;
    }

    private static Map<Object, Object> scores(Object reply) {
        Map<Object, Object> scores = pairs(reply);
        scores.replaceAll(
                (_, score) -> Double.valueOf(score.toString().replace("inf", "Infinity")));
        return scores;
    }

    @Override
    public void close() {
        connections.values().forEach(Connection::close);
    }
}
