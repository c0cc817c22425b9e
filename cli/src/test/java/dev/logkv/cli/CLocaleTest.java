package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the command in child processes with the C locale, as cron jobs and containers do, and with a
 * JVM locale that has non-ASCII digits.
 */
@EnabledOnOs(OS.LINUX) // elsewhere a JVM decodes arguments as UTF-8 in any locale
@Tag("slow")
class CLocaleTest {

    /** Shell words outside ASCII, written so that the locale of this JVM does not matter. */
    private static final String PURCHASES = "\"$(printf 'K\\303\\244ufe')\"";

    private static final String CLEFS = "\"$(printf 'K\\303\\251ufe')\"";

    private record Result(int exitCode, String out) {}

    @TempDir Path temp;

    @Test
    void launcher_makesTheLocaleUtf8() throws Exception {
        String launcher =
                ". '" + FindJdkTest.root().resolve("packaging/launcher/utf8-locale.sh") + "'; ";

        Result result =
                run(
                        launcher
                                + logkv("put s " + CLEFS + " 1 --bucket " + PURCHASES)
                                + logkv("put s " + CLEFS + " 2 --bucket " + CLEFS)
                                + logkv("scan s --bucket " + PURCHASES));

        assertThat(result).isEqualTo(new Result(0, "K\u00e9ufe\t1\n"));
    }

    @Test
    void argumentsThatCannotBeDecoded_areRefused() throws Exception {
        Result result = run(logkv("put s price 1 --bucket " + PURCHASES));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).contains("LC_ALL=C.UTF-8");
        assertThat(temp.resolve("s")).doesNotExist();
    }

    @Test
    void messagesOfLibraries_haveAsciiDigits() throws Exception {
        Files.writeString(temp.resolve("open.csv"), "k,v\na,1\nb,\"2\nc,3\n");

        Result result = run(logkv("import s open.csv --key k"));

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.out()).contains("line 3");
    }

    @Test
    void fileThatTheLocaleCannotName_isRefused_withTheCure() throws Exception {
        Result result = run("echo import " + PURCHASES + ".csv --key k | " + logkv("shell s"));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).contains("LC_ALL=C.UTF-8");
    }

    private static String logkv(String arguments) {
        return "\"$JAVA\" -Xshare:auto -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED"
                + " -Duser.language=ar -Duser.country=EG dev.logkv.cli.Main "
                + arguments
                + " || exit; ";
    }

    private Result run(String script) throws IOException, InterruptedException {
        Path out = temp.resolve("out");
        ProcessBuilder builder = new ProcessBuilder(List.of("sh", "-c", script));
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment()
                .put("JAVA", Path.of(System.getProperty("java.home"), "bin/java").toString());
        builder.directory(temp.toFile()).redirectErrorStream(true).redirectOutput(out.toFile());
        int exitCode = builder.start().waitFor();
        return new Result(exitCode, Files.readString(out, StandardCharsets.UTF_8));
    }
}
