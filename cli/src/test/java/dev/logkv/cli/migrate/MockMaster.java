package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.connect.RespInput;
import dev.logkv.cli.migrate.follow.Replicated;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes a LogKV server look like a Redis master. Its snapshot is empty, and its replication stream
 * is what the test says. All clients share one connection to the server, and so one database.
 */
public final class MockMaster implements AutoCloseable {
    private static final String MARK = "m".repeat(40);

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final Server data;
    private final StringBuilder stream = new StringBuilder();
    private final StringBuilder statistics = new StringBuilder();
    private final Map<String, Object> answers = new HashMap<>();
    private String history = "first";
    private Socket replica;
    private int sent;
    private boolean isPaused;
    private int replicaCount;

    public MockMaster(Server data) throws IOException {
        this.data = data;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public Server address() {
        return new Server(listener.getLocalPort());
    }

    /** Runs commands, and replicates them as they are. */
    synchronized void write(String... commands) {
        Stream.of(commands).forEach(command -> writeAs(command, command));
    }

    synchronized void writeAs(String command, String replicated) {
        data.run(command);
        stream.append(encode(List.of(replicated.split(" "))));
    }

    /** Adds commands to {@code INFO commandstats}, without running them. */
    public synchronized void showCalls(long count, String... names) {
        for (String name : names) {
            statistics.append("cmdstat_" + name + ":calls=" + count + ",rejected_calls=1\r\n");
        }
    }

    /** Gives a command a fixed reply. */
    synchronized void answer(String command, Object reply) {
        answers.put(List.of(command.split(" ")).toString(), reply);
    }

    /** Breaks the replication link, and continues with a replication id. */
    synchronized void disconnect(String id) throws IOException {
        history = id;
        replica.close();
    }

    /** Shows a replica besides the command itself. */
    synchronized void attachReplica() {
        replicaCount++;
    }

    synchronized boolean isPaused() {
        return isPaused;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofPlatform().daemon().start(() -> serve(client));
            }
        } catch (IOException _) {
            // It was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            var input = new RespInput(client.getInputStream()::read);
            List<List<?>> transaction = new ArrayList<>();
            while (true) {
                List<String> words =
                        Replicated.read(input, Long.MAX_VALUE).words().stream()
                                .map(word -> new String(word, StandardCharsets.ISO_8859_1))
                                .toList();
                String reply = handle(client, words, transaction);
                client.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException _) {
            // The client has left.
        }
    }

    private synchronized String handle(Socket client, List<?> words, List<List<?>> transaction) {
        Object name = words.getFirst();
        if (name.equals("EXEC")) {
            String replies = encode(transaction.stream().skip(1).map(this::run).toList());
            transaction.clear();
            return replies;
        } else if (name.equals("MULTI") || !transaction.isEmpty()) {
            transaction.add(words);
            return "+OK\r\n";
        } else if (name.equals("PSYNC")) {
            replica = client;
            sent = Math.max(0, Integer.parseInt((String) words.get(2)) - 1);
            return words.get(1).equals(history)
                    ? "+CONTINUE\r\n"
                    : "\n+FULLRESYNC "
                            + history
                            + " 0\r\n\n$EOF:"
                            + MARK
                            + "\r\nREDIS0004\u00ff"
                            + MARK;
        } else if (words.contains("ACK")) {
            String news = stream.substring(sent);
            sent = stream.length();
            return news;
        }
        return encode(run(words));
    }

    private Object run(List<?> words) {
        String text = words.toString();
        if (text.contains("PAUSE")) {
            isPaused = words.contains("PAUSE") && !words.contains("0");
            return "OK";
        }
        if (answers.containsKey(text)) {
            return answers.get(text);
        }
        return switch (text) {
            case "[INFO, server]" -> "redis_version:7.4.0";
            case "[INFO, commandstats]" -> data.text("INFO commandstats") + statistics;
            case "[INFO, replication]" ->
                    "role:master\nslave0:ip=127.0.0.1,port=0,state=online\nconnected_slaves:"
                            + (1 + replicaCount)
                            + "\nmaster_replid:"
                            + history
                            + "\nmaster_repl_offset:"
                            + stream.length();
            default -> words.contains("REPLCONF") ? "OK" : data.call(words.toArray());
        };
    }

    private static String encode(Object reply) {
        return switch (reply) {
            case null -> "$-1\r\n";
            case List<?> list ->
                    "*"
                            + list.size()
                            + "\r\n"
                            + list.stream().map(MockMaster::encode).collect(Collectors.joining());
            case String error when error.matches("-[A-Za-z].*") -> error + "\r\n";
            case String text -> "$" + text.length() + "\r\n" + text + "\r\n";
            default -> ":" + reply + "\r\n";
        };
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
