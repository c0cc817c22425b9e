package dev.logkv.cli.shell;

import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the completion script completes commands and options in bash. */
@Needs(POSIX_PROCESSES)
class CompletionTest {

    @TempDir Path temp;

    @Test
    void bash_completesCommandsAndOptions() throws IOException {
        Path script = Files.write(temp.resolve("script"), Cli.run("completion").outBytes());

        assertThat(complete(script, "logkv che")).isEqualTo("checkpoint\n");
        assertThat(complete(script, "logkv scan --pre")).isEqualTo("--prefix\n");
    }

    /** Does what bash does when somebody presses TAB after a line of words. */
    private static String complete(Path script, String line) throws IOException {
        String commands =
                "source '%s'; COMP_WORDS=(%s); COMP_CWORD=$((${#COMP_WORDS[@]} - 1));"
                                .formatted(script, line)
                        + " _complete_logkv; printf '%s\\n' \"${COMPREPLY[@]}\"";
        Process bash =
                new ProcessBuilder("bash", "-c", commands).redirectError(Redirect.DISCARD).start();
        return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
