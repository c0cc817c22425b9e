package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.console.OneLineLoggers;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Checks what can be known of {@code logkv.cmd} without Windows. */
class WindowsLauncherTest {

    @Test
    void script_readsEveryArgumentFile() throws IOException {
        String[] files =
                FindJdkTest.root()
                        .resolve("packaging/launcher")
                        .toFile()
                        .list((_, name) -> name.endsWith(".args"));
        String script = Files.readString(FindJdkTest.root().resolve("logkv.cmd"));

        assertThat(files)
                .isNotEmpty()
                .allMatch(name -> script.contains("\"@%parts%\\" + name + '"'));
    }

    /** Only the shell script makes AOT caches, so their property is exempt. */
    @Test
    void shellScript_setsNoPropertyThatWindowsWouldLack() {
        assertThat(FindJdkTest.root().resolve("logkv"))
                .content()
                .doesNotContainPattern("-D(?!logkv\\.cache\\.)[\\w.]+=");
    }

    /** The script uses the class path, where the module's declaration has no effect. */
    @Test
    void loggers_onTheClassPath_printOneLine() {
        assertThat(System.LoggerFinder.getLoggerFinder()).isInstanceOf(OneLineLoggers.class);
    }
}
