package dev.logkv.cli.manual;

import static dev.logkv.cli.manual.Page.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Types the {@code console} blocks of each tutorial into a shell, with other ports, and compares
 * the output with the page. CI types the first tutorial; the others need Redis or take long, and
 * run only in {@code ./dev suite tutorials}.
 */
@Tag("slow")
class TutorialsTest {
    static final List<String> TUTORIALS =
            List.of("embed", "inventory", "market", "replace-redis", "three-nodes");

    static final List<String> TYPED =
            InSuite.Condition.isRunning("tutorials") ? TUTORIALS : TUTORIALS.subList(0, 1);

    private final Ports ports = new Ports();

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
    @FieldSource("TYPED")
    @DisabledOnOs(OS.WINDOWS)
    void commands_onThePage_printWhatItShows(String name) throws IOException {
        Path example = Files.createDirectories(temp.resolve("examples/" + name));
        for (Path file : filesOf(ROOT.resolve("examples/" + name))) {
            Files.writeString(
                    example.resolve(file.getFileName()), ports.replaceIn(Files.readString(file)));
        }
        String transcript = ports.replaceIn(String.join("", page(name).blocks("console")));

        try (var terminal = new Terminal(temp, example.getParent())) {
            for (Step step : Step.parse(transcript)) {
                assertThat(terminal.type(step.command()))
                        .as(() -> step.command() + terminal.logs())
                        .matches(step.pattern());
            }
        }
    }

    private static Page page(String name) {
        return Page.read(ROOT.resolve("docs/start/" + name + ".md"));
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
