package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Replays what libraries send. In {@code commands.txt}, each command is followed by its indented
 * reply. Backticks enclose an argument with spaces.
 */
class CapturedCommandsTest {
    private static final Pattern ARGUMENT = Pattern.compile("`([^`]*)`|\\S+");
    private static final String NEAR = "[1" + ",0".repeat(15) + "]";
    private static final String FAR = "[" + "0,".repeat(15) + "1]";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void commands_ofEachLibrary_getTheirReplies() throws IOException {
        try (InputStream in = CapturedCommandsTest.class.getResourceAsStream("commands.txt")) {
            String reply = "";
            for (String line :
                    new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .toList()) {
                if (line.startsWith("#")) {
                    server.run("FLUSHALL");
                } else if (line.startsWith("  ")) {
                    assertThat(reply.replace(NEAR, "<near>").replace(FAR, "<far>"))
                            .isEqualTo(line.strip());
                } else if (!line.isEmpty()) {
                    reply =
                            server.client()
                                    .call(
                                            ARGUMENT.matcher(line)
                                                    .results()
                                                    .map(match ->
                                                            expand(
                                                                    Objects.requireNonNullElse(
                                                                            match.group(1),
                                                                            match.group())))
                                                    .toArray());
                }
            }
        }
    }

    private static Object expand(String argument) {
        float[] vector = new float[16];
        vector[argument.equals("<blob>") ? 0 : 15] = 1;
        return argument.endsWith("blob>")
                ? SearchModelTest.vector(vector)
                : argument.replace("<near>", NEAR).replace("<far>", FAR);
    }
}
