package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.testkit.RespClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a round looks up its keys together, and that its commands cannot tell. */
class LookupsTest {
    private static final int MEMBERS = 200;

    /** The reads of keys and elements that were made one by one, and those made together. */
    private final AtomicInteger singleReads = new AtomicInteger();

    private final AtomicInteger peekedKeys = new AtomicInteger();

    private final LogKV store = LogKV.inMemory();
    private final LogKVServer server =
            LogKVServer.start(counted(LogKV.class, store), ServerOptions.builder().port(0).build());
    private final RespClient client = new RespClient(server.address());

    @AfterEach
    void stop() {
        client.close();
        server.close();
        store.close();
    }

    @ParameterizedTest
    @CsvSource({
        "SET k# v, GET k#",
        "SET k# v, MGET k# x# y#",
        "SET k# v, SET k# w EX 900",
        "SET k# 1, INCR k#",
        "HSET h f# v, HGET h f#",
        "HSET h f# v, HSET h f# w g# w",
        "SADD s m#, SISMEMBER s m#",
        "SADD s m#, SADD s n#",
        "ZADD z # m#, ZSCORE z m#",
        "ZADD z # m#, ZINCRBY z 1 m#"
    })
    void command_readsNothingByItself(String fill, String command) {
        pipeline(each(fill));
        singleReads.set(0);
        peekedKeys.set(0);

        assertThat(pipeline(each(command))).noneMatch(reply -> reply.startsWith("-"));

        assertThat(singleReads).hasValue(0);
        assertThat(peekedKeys.get()).isGreaterThanOrEqualTo(MEMBERS);
    }

    @Test
    void laterCommands_seeEarlierWrites_notTheirLookups() {
        pipeline(each("HSET h f# old"));
        pipeline(List.of("SET a old", "SET b old", "SELECT 1", "SET a other", "SELECT 0"));
        var replies = new LinkedHashMap<String, String>();
        replies.put("SET a new", "+OK");
        replies.put("GET a", "new");
        replies.put("DEL b", ":1");
        replies.put("EXISTS b", ":0");
        replies.put("RENAME h g", "+OK");
        replies.put("HSET h f1 new", ":1");
        replies.put("HMGET h f1 f2", "[new, nil]");
        replies.put("HGET g f2", "old");
        replies.put("SWAPDB 0 1", "+OK");
        replies.put("MGET a b", "[other, nil]");
        replies.put("FLUSHALL", "+OK");
        replies.put("STRLEN a", ":0");

        assertThat(pipeline(List.copyOf(replies.keySet())))
                .containsExactlyElementsOf(replies.values());
    }

    @Test
    void transaction_readsNothingByItself() {
        pipeline(each("HSET h f# v"));
        singleReads.set(0);
        var commands = new ArrayList<>(List.of("MULTI"));
        commands.addAll(each("HGET h f#"));
        commands.add("EXEC");

        assertThat(pipeline(commands).getLast())
                .isEqualTo(Collections.nCopies(MEMBERS, "v").toString());

        assertThat(singleReads).hasValue(0);
    }

    /** The lookups expect the database and the collection's id from before these commands. */
    @Test
    void wrongGuesses_changeNoReply() {
        pipeline(each("HSET h f# old"));
        pipeline(each("HSET g f# other"));
        pipeline(List.of("SET a 0", "SELECT 1", "SET a 1", "SELECT 0"));
        var replies = new LinkedHashMap<String, String>();
        replies.put("RENAME g h", "+OK");
        replies.put("HGET h f1", "other");
        replies.put("HSET h f2 new", ":0");
        replies.put("HMGET h f2 f3", "[new, other]");
        replies.put("MULTI", "+OK");
        replies.put("DISCARD", "+OK");
        replies.put("SELECT 1", "+OK");
        replies.put("GET a", "1");
        replies.put("SWAPDB 0 1", "+OK");
        replies.put("INCR a", ":1");

        assertThat(pipeline(List.copyOf(replies.keySet())))
                .containsExactlyElementsOf(replies.values());
        assertThat(pipeline(List.of("GET a", "HGET h f2"))).containsExactly("1", "new");
    }

    @Test
    void swappedDatabases_stayKnownInLaterRounds() {
        List.of("SET a 0", "SELECT 1", "SET a 1", "SWAPDB 0 1").forEach(client::run);

        assertThat(client.run("GET a")).isEqualTo("0");
        assertThat(client.run("SWAPDB 0 1")).isEqualTo("+OK");
        assertThat(client.run("GET a")).isEqualTo("1");
    }

    @Test
    void readOnlyStore_isServedAsOfItsLastRefresh_untilTheServerCloses(@TempDir Path directory) {
        ServerOptions options = ServerOptions.builder().port(0).build();
        try (LogKVServer first = LogKVServer.start(directory, options);
                var writer = new RespClient(first.address())) {
            List.of("SET a 0", "SELECT 1", "SET a 1").forEach(writer::run);
            try (LogKV readOnly = LogKV.openReadOnly(directory);
                    LogKVServer second = LogKVServer.start(readOnly, options);
                    var reader = new RespClient(second.address())) {
                writer.run("SWAPDB 0 1");
                assertThat(reader.run("GET a")).isEqualTo("0");

                readOnly.refresh();

                assertThat(reader.run("GET a")).isEqualTo("1");
            }
        }
    }

    @Test
    void requestAfterExec_isParsedUnderTheLimitThatTheTransactionSets() {
        int bytes = (1 << 20) + 1;
        List.of("CONFIG SET proto-max-bulk-len 1mb", "MULTI", "CONFIG SET proto-max-bulk-len 2mb")
                .forEach(client::run);

        client.sendRaw("EXEC\r\n*2\r\n$6\r\nSTRLEN\r\n$" + bytes + "\r\n");

        assertThat(client.read()).isEqualTo("[+OK]");
        assertThat(client.sendRaw("x".repeat(bytes) + "\r\n").read()).isEqualTo(":0");
    }

    private List<String> pipeline(List<String> commands) {
        commands.forEach(command -> client.send((Object[]) command.split(" ")));
        client.flush();
        return commands.stream().map(_ -> client.read()).toList();
    }

    private static List<String> each(String template) {
        return IntStream.range(0, MEMBERS).mapToObj(i -> template.replace("#", "" + i)).toList();
    }

    private <T> T counted(Class<T> type, Object target) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "read" -> singleReads.incrementAndGet();
                        case "peekAll" -> peekedKeys.addAndGet(((List<?>) arguments[0]).size());
                        default -> {}
                    }
                    Object result = method.invoke(target, arguments);
                    boolean isCounted =
                            method.getName().equals("findBucket")
                                    && result != null
                                    && Set.of("redis.keys", "redis.elements")
                                            .contains(arguments[0]);
                    return isCounted ? counted(ServingBucket.class, result) : result;
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
