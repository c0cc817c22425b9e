package dev.logkv.cli.manual;

import static dev.logkv.cli.manual.Page.ROOT;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Types the {@code console} blocks of each tutorial into a shell, with other ports, and compares
 * the output with the page. The last steps need Redis or take long, and run only in {@code ./dev
 * suite tutorials}.
 */
@Tag("slow")
class TutorialsTest {
    static final List<String> TUTORIALS =
            List.of("embed", "inventory", "market", "replace-redis", "three-nodes");

    private static final boolean IN_FULL = InSuite.Condition.isRunning("tutorials");
    private static final String SUITE_ONLY = "<!-- The rest runs only in";
    private static final Pattern PORT = Pattern.compile("\\b(639|700)\\d\\b");
    private static final int RAFT_PORT_OFFSET = 10_000;

    /** Keeps both ports of a node below the ephemeral range, and apart from other builds. */
    private static int nextPort = 8_200 + (int) (ProcessHandle.current().pid() % 80) * 10;

    private final Map<String, String> ports = new HashMap<>();

    @TempDir private Path temp;

    @ParameterizedTest
    @FieldSource("TUTORIALS")
    void code_onThePage_isThatOfTheExample(String name) throws IOException {
        var sources = new StringBuilder();
        for (Path file : filesOf(ROOT.resolve("examples/" + name))) {
            sources.append(Files.readString(file));
        }

        assertThat(page(name).blocks("java|lua|bash"))
                .isNotEmpty()
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block));
    }

    @ParameterizedTest
    @FieldSource("TUTORIALS")
    @DisabledOnOs(OS.WINDOWS)
    void commands_onThePage_printWhatItShows(String name) throws IOException {
        Path example = Files.createDirectories(temp.resolve("examples/" + name));
        for (Path file : filesOf(ROOT.resolve("examples/" + name))) {
            Files.writeString(
                    example.resolve(file.getFileName()), withFreePorts(Files.readString(file)));
        }
        Page page = page(name);
        Page part = IN_FULL ? page : new Page(page.file(), page.text().split(SUITE_ONLY)[0]);
        String transcript = withFreePorts(String.join("", part.blocks("console")));
        assertThat(transcript).startsWith("$ ");

        try (var terminal = new Terminal(temp, example.getParent(), IN_FULL)) {
            for (String step : transcript.substring(2).split("(?m)^\\$ ")) {
                String[] commandAndOutput = step.split("(?<!\\\\)\n", 2);
                assertThat(terminal.type(commandAndOutput[0]))
                        .as(() -> commandAndOutput[0] + logs())
                        .matches(withWildcards(commandAndOutput[1]));
            }
        }
    }

    private static Page page(String name) {
        return Page.read(ROOT.resolve("docs/start/" + name + ".md"));
    }

    /** Three dots match any text, and spaces any number of them, since columns vary in width. */
    private static String withWildcards(String shown) {
        return Stream.of(shown.splitWithDelimiters("\\.{3}| +", -1))
                .map(
                        part ->
                                part.equals("...")
                                        ? "(?s:.*)"
                                        : part.startsWith(" ") ? " +" : Pattern.quote(part))
                .collect(joining());
    }

    private String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> freePort()));
    }

    private static String freePort() {
        while (!isFree(nextPort) || !isFree(nextPort + RAFT_PORT_OFFSET)) {
            nextPort++;
        }
        return Integer.toString(nextPort++);
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    private String logs() {
        try (var files = Files.newDirectoryStream(temp, "*.log")) {
            var logs = new StringBuilder();
            for (Path file : files) {
                logs.append("\n" + file.getFileName() + ":\n" + Files.readString(file));
            }
            return logs.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
