package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.console.OneLineLoggers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks what can be known of {@code logkv.cmd} without Windows. */
class WindowsLauncherTest {

    @Test
    void systemProperties_includeThoseOfTheShellScript() throws IOException {
        assertThat(propertiesIn("logkv.cmd")).containsAll(propertiesIn("logkv"));
    }

    /** The script uses the class path, where the module's declaration has no effect. */
    @Test
    void loggers_onTheClassPath_printOneLine() {
        assertThat(System.LoggerFinder.getLoggerFinder()).isInstanceOf(OneLineLoggers.class);
    }

    /** Omits the properties for making an AOT cache, which only the shell script does. */
    private static List<String> propertiesIn(String script) throws IOException {
        return Pattern.compile("-D(?!logkv\\.cache\\.)[\\w.]+=\\w*")
                .matcher(Files.readString(FindJdkTest.root().resolve(script)))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
