package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A test's own connection to a server on loopback. It shares no code with the command. Strings
 * stand for their bytes in ISO 8859-1, and an error is its text after a minus sign.
 */
public final class Server implements AutoCloseable {

    public final int port;
    private final Map<Integer, RespClient> connections = new ConcurrentHashMap<>();
    private String login = "";

    public Server(int port) {
        this.port = port;
    }

    public String url() {
        return "redis://" + login + "127.0.0.1:" + port;
    }

    /** Returns the same server with a user in its URL. */
    public Server as(String user) {
        var server = new Server(port);
        server.login = user + "@";
        return server;
    }

    boolean hasFieldDeadlines() {
        return ((List<?>) call("COMMAND", "INFO", "HPEXPIREAT")).getFirst() != null;
    }

    public List<String> keys() {
        return ((List<?>) call("KEYS", "*")).stream().map(String.class::cast).toList();
    }

    /** Runs commands whose words are separated by spaces, and expects no error. */
    public Server run(String... commands) {
        for (String command : commands) {
            assertThat(text(command)).as(command).doesNotMatch("-[A-Z].*");
        }
        return this;
    }

    /** Returns the reply to a command whose words are separated by spaces. */
    public String text(String command) {
        return String.valueOf(call((Object[]) command.split(" ")));
    }

    /** Runs a command, and follows redirections. */
    public Object call(Object... words) {
        Object reply = callAt(port, words);
        while (reply instanceof String error && error.startsWith("-MOVED")) {
            reply = callAt(Integer.parseInt(error.substring(error.lastIndexOf(':') + 1)), words);
        }
        return reply;
    }

    private Object callAt(int nodePort, Object... words) {
        try {
            return decode(connections.computeIfAbsent(nodePort, Server::connect).ask(words));
        } catch (UncheckedIOException e) {
            Optional.ofNullable(connections.remove(nodePort)).ifPresent(RespClient::close);
            throw e;
        }
    }

    private static RespClient connect(int port) {
        return new RespClient(new InetSocketAddress("127.0.0.1", port));
    }

    private static Object decode(Reply reply) {
        return switch (reply.type()) {
            case '_' -> null;
            case ':' -> reply.integer();
            case '-' -> reply.toString();
            case '*' -> reply.elements().stream().map(Server::decode).toList();
            default -> reply.text();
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
        connections.values().forEach(RespClient::close);
    }
}
