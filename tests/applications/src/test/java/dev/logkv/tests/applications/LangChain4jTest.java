package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.community.store.memory.chat.redis.RedisChatMemoryStore;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.InSuite;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/** LangChain4j's chat memory, which has only RESP2. It runs in a child JVM, on its own Jedis. */
@InSuite("json-clients")
class LangChain4jTest {
    private static final long TTL_SECONDS = 86_400;

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void conversation_serverKilled_survivesWithItsExpiryTime() {
        run("talk");
        server.killAndRestart();
        try (var jedis = new Jedis("127.0.0.1", server.port())) {
            assertThat(jedis.type("chat:7")).isEqualTo("ReJSON-RL");
            assertThat(jedis.ttl("chat:7")).isBetween(1L, TTL_SECONDS);
        }
        run("recall");
    }

    private void run(String scenario) {
        Path directory = Project.directory("langchain4j");
        String classPath =
                directory.resolve("jedis.jar")
                        + File.pathSeparator
                        + System.getProperty("java.class.path");
        List<String> command = ChildJvm.command(classPath, Assistant.class, List.of());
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
}
