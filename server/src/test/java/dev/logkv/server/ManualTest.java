package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests that the manual's tables of commands are those of the code. With {@code
 * -Dlogkv.manual.update=true}, it rewrites them instead.
 */
class ManualTest {
    private static final Path DOCS = Path.of(System.getProperty("logkv.root"), "docs");

    @Test
    void commandTables_inTheManual_areGeneratedFromTheCode() throws IOException {
        List<Command> commands = allCommands();
        check("reference/redis.md", "commands", byGroup(commands));
        check("guides/server.md", "bucket commands", bucketSyntax(commands));
    }

    private static void check(String file, String section, String content) throws IOException {
        String page = Files.readString(DOCS.resolve(file)).replace("\r\n", "\n");
        String generated = replace(page, section, content);
        if (Boolean.getBoolean("logkv.manual.update")) {
            Files.writeString(DOCS.resolve(file), generated);
        } else {
            assertThat(page)
                    .as("run this test with -Dlogkv.manual.update=true")
                    .isEqualTo(generated);
        }
    }

    private static String byGroup(List<Command> commands) {
        var table = new StringBuilder("| group | commands |\n|---|---|\n");
        for (Group group : Group.values()) {
            table.append(
                    commands.stream()
                            .filter(command ->
                                    command.group() == group && !command.name().contains("|"))
                            .sorted(Comparator.comparing(Command::name))
                            .map(ManualTest::entry)
                            .collect(
                                    Collectors.joining(
                                            ", ",
                                            "| "
                                                    + group.name()
                                                            .toLowerCase(Locale.ROOT)
                                                            .replace('_', ' ')
                                                    + " | ",
                                            " |\n")));
        }
        return table.toString();
    }

    private static String entry(Command command) {
        String subcommands =
                command.subcommands().stream()
                        .map(ManualTest::word)
                        .filter(word -> !word.equals("`HELP`"))
                        .sorted()
                        .collect(Collectors.joining(" "));
        return word(command)
                + (command.has(Flag.GROWS) ? "†" : "")
                + (subcommands.isEmpty() ? "" : " (" + subcommands + ")");
    }

    private static String word(Command command) {
        return "`"
                + command.name().substring(command.name().indexOf('|') + 1).toUpperCase(Locale.ROOT)
                + "`";
    }

    private static String bucketSyntax(List<Command> commands) {
        return commands.stream()
                .filter(command -> command.group() == Group.BUCKET)
                .map(Command::usage)
                .collect(Collectors.joining("\n", "```\n", "\n```\n"));
    }

    private static String replace(String page, String section, String content) {
        String begin = "<!-- generated: " + section + " -->\n";
        assertThat(page).contains(begin);
        int from = page.indexOf(begin) + begin.length();
        return page.substring(0, from)
                + "\n"
                + content
                + "\n"
                + page.substring(page.indexOf("<!-- end -->", from));
    }

    private static List<Command> allCommands() {
        return Commands.inspect(true).all();
    }
}
