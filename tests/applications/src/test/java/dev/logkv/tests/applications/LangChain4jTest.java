package dev.logkv.tests.applications;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.community.store.embedding.redis.RedisEmbeddingStore;
import dev.langchain4j.community.store.memory.chat.redis.RedisChatMemoryStore;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.InSuite;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;

/**
 * LangChain4j's chat memory and embedding store, which have only RESP2. They run in a child JVM, on
 * their own Jedis.
 */
@InSuite("json-clients")
class LangChain4jTest {
    private static final long TTL_SECONDS = 86_400;

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void conversation_serverKilled_survivesWithItsExpiryTime() {
        run(Assistant.class, "talk");
        server.killAndRestart();
        try (var jedis = new Jedis("127.0.0.1", server.port())) {
            assertThat(jedis.type("chat:7")).isEqualTo("ReJSON-RL");
            assertThat(jedis.ttl("chat:7")).isBetween(1L, TTL_SECONDS);
        }
        run(Assistant.class, "recall");
    }

    @Test
    void embeddings_serverKilled_areFoundWithFilters() {
        run(Retriever.class, "add");
        server.killAndRestart();
        run(Retriever.class, "search");
    }

    private void run(Class<?> application, String scenario) {
        Path directory = Project.directory("langchain4j");
        String classPath =
                directory.resolve("jedis.jar")
                        + File.pathSeparator
                        + System.getProperty("java.class.path");
        List<String> command = ChildJvm.command(classPath, application, List.of());
        command.add(scenario);
        server.launch(directory, command.toArray()).finish();
    }

    /** The application. Its argument names a scenario. */
    static final class Assistant {
        private Assistant() {}

        public static void main(String[] arguments) {
            RedisChatMemoryStore store =
                    RedisChatMemoryStore.builder()
                            .host("127.0.0.1")
                            .port(Integer.valueOf(System.getenv("PORT")))
                            .prefix("chat:")
                            .ttl(TTL_SECONDS)
                            .build();
            List<ChatMessage> messages = conversation();
            if (arguments[0].equals("talk")) {
                for (int count = 1; count <= messages.size(); count++) {
                    store.updateMessages(7, messages.subList(0, count));
                    assertThat(store.getMessages(7)).isEqualTo(messages.subList(0, count));
                }
            } else {
                assertThat(store.getMessages(7)).isEqualTo(messages);
                store.deleteMessages(7);
                assertThat(store.getMessages(7)).isEmpty();
            }
        }

        /** Returns messages that outgrow an inline value. */
        private static List<ChatMessage> conversation() {
            List<ChatMessage> messages = new ArrayList<>();
            for (int turn = 0; turn < 20; turn++) {
                ToolExecutionRequest call =
                        ToolExecutionRequest.builder()
                                .id("call" + turn)
                                .name("weather")
                                .arguments("{\"city\":\"Z\u00fcrich\"}")
                                .build();
                messages.add(UserMessage.from("\"Rain\" \ud83c\udf27?\n".repeat(40)));
                messages.add(AiMessage.from(call));
                messages.add(ToolExecutionResultMessage.from(call, turn + " mm"));
            }
            return messages;
        }
    }

    /** An application that retrieves passages. Its argument names a scenario. */
    static final class Retriever {
        private Retriever() {}

        public static void main(String[] arguments) {
            RedisEmbeddingStore store =
                    RedisEmbeddingStore.builder()
                            .unifiedJedis(
                                    RedisClient.create(
                                            "127.0.0.1", Integer.parseInt(System.getenv("PORT"))))
                            .dimension(2)
                            .metadataConfig(
                                    Map.of(
                                            "shop",
                                            TagField.of("$.shop").as("shop"),
                                            "n",
                                            NumericField.of("$.n").as("n")))
                            .build();
            if (arguments[0].equals("add")) {
                for (int n = 0; n < 6; n++) {
                    store.add(
                            Embedding.from(new float[] {1, n}),
                            TextSegment.from(
                                    "p" + n,
                                    new Metadata()
                                            .put("shop", n % 2 == 0 ? "a" : "b")
                                            .put("n", n)));
                }
                return;
            }
            assertThat(nearest(store, null)).containsExactly("p0", "p1");
            assertThat(
                            nearest(
                                    store,
                                    metadataKey("shop")
                                            .isNotEqualTo("a")
                                            .and(metadataKey("n").isGreaterThan(1))))
                    .containsExactly("p3", "p5");
            assertThat(
                            nearest(
                                    store,
                                    metadataKey("n")
                                            .isLessThan(1)
                                            .or(metadataKey("n").isEqualTo(4))))
                    .containsExactly("p0", "p4");
            store.removeAll(metadataKey("shop").isIn("a", "c"));
            assertThat(nearest(store, null)).containsExactly("p1", "p3");
        }

        private static List<String> nearest(RedisEmbeddingStore store, Filter filter) {
            var request =
                    EmbeddingSearchRequest.builder()
                            .queryEmbedding(Embedding.from(new float[] {1, 0}))
                            .maxResults(2)
                            .filter(filter)
                            .build();
            return store.search(request).matches().stream()
                    .map(match -> match.embedded().text())
                    .toList();
        }
    }
}
