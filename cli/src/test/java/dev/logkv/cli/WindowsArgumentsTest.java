package dev.logkv.cli;

import static dev.logkv.cli.WindowsArguments.ARGUMENTS;
import static dev.logkv.cli.WindowsArguments.CMD_LINE;
import static dev.logkv.cli.WindowsArguments.END;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowsArgumentsTest {
    private static final String CMD = "C:\\WINDOWS\\system32\\cmd.exe";

    @Test
    void restore_anyCharacters_keepsThem() {
        assertThat(atPrompt("delete db 日本 中国 😀 * ??? http://a/?b"))
                .containsExactly("delete", "db", "日本", "中国", "😀", "*", "???", "http://a/?b");
    }

    @Test
    void restore_quotesAndBackslashes_followTheRulesOfWindows() {
        assertThat(atPrompt("")).isEmpty();
        assertThat(atPrompt(" a \t\"b c\"d \"\" e \"\"")).containsExactly("a", "b cd", "", "e", "");
        assertThat(atPrompt("\\\\host\\dir\\ \"C:\\my dir\\\\\""))
                .containsExactly("\\\\host\\dir\\", "C:\\my dir\\");
        assertThat(atPrompt("{\\\"a\\\":1} \"say \"\"b c\"\"\""))
                .containsExactly("{\"a\":1}", "say \"b c\"");
        assertThat(atPrompt("#end \"not closed")).containsExactly("#end", "not closed");
    }

    @Test
    void restore_unpairedSurrogate_marksItAsUndecodable() {
        assertThat(atPrompt("a\ud800")).containsExactly("a\ufffd");
    }

    @ParameterizedTest
    @CsvSource({"a&b,a", "a|b,a", "a>b,a", "a^b,ab", "%OS%,Windows_NT"})
    void restore_valueThatCmdHasChanged_isRefused(String typed, String received) {
        assertThatThrownBy(() -> fromProgram("put db k " + typed, "put db k " + received))
                .hasMessageContainingAll("cmd.exe has changed", "--hex");
    }

    @Test
    void restore_quotedOrSeparateOperator_isAccepted() {
        assertThat(fromProgram("get db \"a&b\" > log 2>&1", "get db \"a&b\"  "))
                .containsExactly("get", "db", "a&b");
    }

    @Test
    void restore_lineCutInsideTheScript_isRefused() {
        assertThatThrownBy(() ->
                        WindowsArguments.restore(new String[0], Map.of(ARGUMENTS, "get db a")))
                .hasMessageContaining("cmd.exe has changed");
    }

    @Test
    void restore_questionMarkWithoutTheScript_isRefused() {
        assertThatThrownBy(
                        () -> WindowsArguments.restore(new String[] {"get", "db", "??"}, Map.of()))
                .hasMessageContaining("run logkv.cmd");
    }

    @Test
    void restore_inAChildProcess_ignoresTheVariable() {
        assertThat(
                        WindowsArguments.restore(
                                new String[] {"serve"}, Map.of(ARGUMENTS, "demo" + END)))
                .containsExactly("serve");
    }

    @Test
    void restore_patterns_areExpandedOnlyForTheFilesOfImport(@TempDir Path temp)
            throws IOException {
        String second = Files.createFile(temp.resolve("b.csv")).toString();
        String first = Files.createFile(temp.resolve("a.csv")).toString();
        String pattern = temp + File.separator + "*.csv";
        String quoted = '"' + pattern + '"';

        assertThat(atPrompt("--debug import db -b " + quoted + " --bulk " + quoted + " none/*"))
                .containsExactly(
                        "--debug", "import", "db", "-b", pattern, "--bulk", first, second,
                        "none/*");
        assertThat(atPrompt("get import " + quoted)).containsExactly("get", "import", pattern);
    }

    @Test
    void script_passesItsArgumentsOnlyInTheVariable() throws IOException {
        assertThat(Files.readAllLines(FindJdkTest.root().resolve("logkv.cmd")))
                .contains("set \"" + CMD_LINE + "=!CMDCMDLINE!\"")
                .filteredOn(line -> line.contains("%*"))
                .containsExactly("set " + ARGUMENTS + "=%*" + END);
    }

    private static String[] atPrompt(String line) {
        return restore(CMD, line);
    }

    private static String[] fromProgram(String typed, String received) {
        return restore(CMD + " /c \"\"C:\\my tools\\logkv.cmd\" " + typed + '"', received);
    }

    private static String[] restore(String cmdLine, String line) {
        return WindowsArguments.restore(
                new String[0], Map.of(CMD_LINE, cmdLine, ARGUMENTS, line + END));
    }
}
