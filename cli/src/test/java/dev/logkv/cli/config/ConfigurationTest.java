package dev.logkv.cli.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PathConverter;
import dev.logkv.cli.serve.ServeCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the settings of {@code serve} from a file, which is standard input, and from variables. */
@Tag("slow")
@Tag("portable")
class ConfigurationTest {

    @TempDir static Path temp;

    private static final CommandLine SERVE = new CommandLine(ServeCommand.class);

    static {
        PathConverter.register(SERVE, name -> name);
    }

    private final ByteArrayOutputStream warnings = new ByteArrayOutputStream();

    @Test
    void everyOption_hasTheSameValue_fromEachSource() throws IOException {
        var schema = new Schema(SERVE.getCommandSpec());
        assertThat(schema.names()).contains("dir", "wait", "backup-key-file", "cluster-tls-ca");
        for (String name : schema.arguments().keySet()) {
            String text =
                    switch (schema.arguments().get(name).type().getSimpleName()) {
                        case "boolean", "Boolean" -> "true";
                        case "Duration" -> "7s";
                        case "Compression" -> "lz4";
                        default -> "7";
                    };
            apply("", "", name.equals("dir") ? text : "--" + name + "=" + text);
            Object expected = value(name);

            apply("", "");
            assertThat(value(name)).as(name).isNotEqualTo(expected);
            apply(name + " " + text, "");
            assertThat(value(name)).as(name).isEqualTo(expected);
            apply("", name.toUpperCase(Locale.ROOT).replace('-', '_') + "=" + text);
            assertThat(value(name)).as(name).isEqualTo(expected);
        }
    }

    @Test
    void flag_overridesVariable_whichOverridesFile() throws IOException {
        apply(
                "port 1\nhttp-port 1\nraft-port 1\nsync yes\nscripts\nwarm-up yes\nhttp-host a",
                "PORT=unchecked HTTP_PORT=2 RAFT_PORT= SCRIPTS=0 HTTP_HOST=b,c",
                "--port=3",
                "--sync=false",
                "--no-warm-up");

        assertThat(
                        List.of(
                                "port",
                                "http-port",
                                "raft-port",
                                "sync",
                                "scripts",
                                "warm-up",
                                "http-host"))
                .map(ConfigurationTest::value)
                .containsExactly(3, 2, 1, false, false, false, List.of("b", "c"));
        assertThat(warnings.toString(UTF_8))
                .contains("LOGKV_HTTP_PORT overrides standard input:2")
                .doesNotContain("LOGKV_PORT");
    }

    @Test
    void negatedName_invertsTheSwitch() throws IOException {
        apply("no-warm-up", "");
        assertThat(value("warm-up")).isEqualTo(false);
        assertThatThrownBy(() -> apply("", "NO_WARM_UP=1 WARM_UP=1"))
                .hasMessageContaining("contradicts");
    }

    @Test
    void repeatedLines_addToAList_andOverrideAnythingElse() throws IOException {
        apply("http-host a b\nport 1\nhttp-host c\nport 2", "");

        assertThat(value("http-host")).isEqualTo(List.of("a", "b", "c"));
        assertThat(value("port")).isEqualTo(2);
        assertThat(warnings.toString(UTF_8)).contains("input:4, which overrides standard input:2");
    }

    @Test
    void passwordAndItsFile_areOneSetting() throws IOException {
        assertThat(apply("password ' a#b '", "").password()).isEqualTo(" a#b ");
        assertThat(apply("password-file f", "PASSWORD=p").password()).isEqualTo("p");
        assertThat(value("password-file")).isNull();
        assertThat(apply("password p", "PASSWORD_FILE=f").password()).isNull();
        assertThat(apply("", "PASSWORD=", "--password-file=f").password()).isNull();
        assertThatThrownBy(() -> apply("password p", "PASSWORD="))
                .hasMessageStartingWith("LOGKV_PASSWORD is empty");
    }

    @Test
    void file_asEditorsSaveIt_hasTheSameSettings() throws IOException {
        String text =
                "# caf\u00e9\n\n  Max_Disk = 2gb \t\n--zone\u00a0\"\u00e9 \\\"#\" # c\nbind ::1 # c\nport: 1";
        for (String charset : List.of("UTF-8", "x-UTF-16LE-BOM", "UTF-16")) {
            for (String saved :
                    List.of(
                            text,
                            "\ufeff" + text.replace("\n", "\r\n"),
                            text.replace('\n', '\r'))) {
                apply(saved.getBytes(charset), "");

                assertThat(List.of("max-disk", "zone", "bind", "port"))
                        .map(ConfigurationTest::value)
                        .containsExactly(2L << 30, "\u00e9 \"#", "::1", 1);
            }
        }
        assertThatThrownBy(() -> apply("# \u00e9\nzone \u00e9".getBytes(ISO_8859_1), ""))
                .hasMessageContaining(":2: the value is not Unicode");
        assertThatThrownBy(() -> apply(new byte[2 << 20], ""))
                .hasMessageContaining("larger than 1 MiB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    prot 1                    | did you mean 'port'?
                    maxclients 1              | use 'max-clients'
                    LOGKV_PORT=1              | did you mean 'port'?
                    requirepass hunter2       | use 'password'
                    hunter2                   | unknown setting
                    [server]                  | expected a name and a value
                    port                      | needs a value
                    port x                    | invalid value for port: 'x'
                    sync maybe                | neither yes nor no
                    max-disk 999999999T       | too large
                    password "hunter2         | closing quote
                    password hunter2 #x       | needs quotes
                    password #hunter2         | begins with # needs quotes
                    backup ~/backups          | not expanded
                    backup s3://b/node-$(POD) | not expanded
                    acl-file ${HOME}/acl      | not expanded
                    password ""               | is empty
                    port 70000                | between 0 and 65535
                    election-timeout 1ms      | between 200
                    acl-file missing.acl      | there is no file
                    backup-every 1h           | need --backup
                    """)
    void badLine_isNamed_withoutSecrets(String line, String problem) {
        Cli.Result result =
                check(
                        "max-clients 10\n"
                                + line
                                + (line.startsWith("election") ? "\ncluster-init" : ""));

        assertThat(result.exitCode()).isIn(ExitCodes.USAGE, ExitCodes.BAD_INPUT);
        assertThat(result.err())
                .contains("standard input:2", problem)
                .doesNotContain("hunter2", "input:1");
    }

    @Test
    void redisConf_getsAllAdviceAtOnce() {
        assertThat(
                        check(
                                        "port 6379\nsave 60 1\nmaxmemory 1gb\nappendonly yes\nappendfsync always")
                                .err())
                .contains(":3: 'maxmemory'", "'max-disk'", "'sync yes'", "save (2), appendonly (4)")
                .hasLineCount(3);
    }

    @Test
    void badVariable_isNamed() {
        Map.of(
                        "PROT=1",
                        "did you mean LOGKV_PORT?",
                        "port=1",
                        "did you mean LOGKV_PORT?",
                        "SCRIPT=yes",
                        "did you mean LOGKV_SCRIPTS?",
                        "PASWORD=x",
                        "did you mean LOGKV_PASSWORD?",
                        "PASSWD=x",
                        "did you mean LOGKV_PASSWORD?",
                        "REQUIREPASS=x",
                        "did you mean LOGKV_PASSWORD?",
                        "DIR=~",
                        "LOGKV_DIR: invalid value for dir: ~ and variables are not expanded",
                        "CONFG=x",
                        "did you mean LOGKV_CONFIG?",
                        "CONFIG=missing.conf",
                        "LOGKV_CONFIG: there is no file",
                        "PORT=x",
                        "LOGKV_PORT: invalid value")
                .forEach((variable, problem) ->
                        assertThatThrownBy(() -> apply("", variable))
                                .hasMessageContaining(problem));
    }

    @Test
    void otherNameForThePassword_whenClientsAuthenticateAnyway_getsOnlyAWarning()
            throws IOException {
        apply("password-file f", "PASS=x");
        apply("", "PASSWD=x PASSWORD=x");
        apply("", "REQUIREPASS=x", "--acl-file=f");

        assertThat(warnings.toString(UTF_8).lines())
                .hasSize(3)
                .allMatch(line -> line.contains("is ignored"));
        assertThatThrownBy(() -> apply("password old", "PASWORD=new"))
                .hasMessageContaining("did you mean LOGKV_PASSWORD?");
    }

    @Test
    void variable_withQuotes_keepsThemWithAWarning() throws IOException {
        assertThat(apply("", "PASSWORD=\"hunter2\" DIR='a' ZONE=a'b'").password())
                .isEqualTo("\"hunter2\"");

        assertThat(warnings.toString(UTF_8))
                .contains("quotes in LOGKV_PASSWORD", "quotes in LOGKV_DIR")
                .doesNotContain("hunter2", "LOGKV_ZONE");
    }

    @Test
    void peers_acceptSpacesAsSeparators_butNoEmptyEntry() {
        Cli.Result result = check("cluster-peers 127.0.0.1:7001 127.0.0.1:7002, 127.0.0.1:7003");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(check("cluster-peers 127.0.0.1:7001,,127.0.0.1:7003").exitCode())
                .isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void variables_ofKubernetesAndOfTheLauncher_areIgnoredSilently() throws IOException {
        apply(
                "port 1",
                "PORT=tcp://10.0.0.1:6379 HTTP_PORT=tcp://10.0.0.1:80 X_PORT=udp://[::1]:1 SERVICE_HOST=h X_SERVICE_PORT_REDIS=1 PORT_6379_TCP=tcp://h:1 X_PORT_1_TCP_PORT=1 JAVA_OPTIONS=-Xmx1g JDK_DIRS=d SERVE_ARGUMENTS=--sync DEBUG=x SOURCE_PASSWORD=p");

        assertThat(value("port")).isEqualTo(1);
        assertThat(value("http-port")).isNull();
        assertThat(warnings.toString(UTF_8)).isEmpty();
    }

    @Test
    void variables_ofScripts_getOnlyAWarning() throws IOException {
        apply(
                "",
                "HOME=h HOST=h BIN=b DB=d PORT2=1 DIR_A=a SCRIPT=run.sh BACKUP_DIR=d MAXCLIENTS=5",
                "--max-clients=5");

        assertThat(warnings.toString(UTF_8).lines())
                .hasSize(9)
                .allMatch(line -> line.contains("is ignored"));
    }

    @Test
    void check_printsOrigins_butNoPassword_andCreatesNothing() {
        Cli.Result result = check("port 7000\npassword hunter2\ndebug");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().replaceAll(" +", " "))
                .contains(
                        "port 7000 # standard input:1",
                        "password # standard input:2",
                        "debug yes",
                        "# the command line",
                        "# warm-up: yes")
                .doesNotContain("hunter2");
        assertThat(temp.resolve("store")).doesNotExist();
        assertThat(check(result.out()).err()).contains("password needs a value").hasLineCount(1);
    }

    @Test
    void commandLine_mistakes_getAdvice() throws IOException {
        assertThat(Cli.run("serve", "--prot=1").err()).contains("did you mean --port?");
        assertThat(Cli.run("serve").err()).contains("LOGKV_DIR");
        assertThat(Cli.run("serve", Files.createFile(temp.resolve("redis.conf"))).err())
                .contains("--config");
    }

    private static Cli.Result check(String file) {
        return Cli.runWithInput(
                file.getBytes(UTF_8), "serve", temp.resolve("store"), "--config=-", "--check");
    }

    private Configuration apply(String file, String variables, String... flags) throws IOException {
        return apply(file.getBytes(UTF_8), variables, flags);
    }

    private Configuration apply(byte[] file, String variables, String... flags) throws IOException {
        var environment = new HashMap<>(Map.of("LOGKV_CONFIG", "-"));
        for (String variable : variables.split(" ")) {
            if (!variable.isEmpty()) {
                environment.put("LOGKV_" + variable.split("=", 2)[0], variable.split("=", 2)[1]);
            }
        }
        SERVE.parseArgs(flags);
        return Configuration.apply(
                SERVE,
                null,
                null,
                environment,
                Streams.of(new ByteArrayInputStream(file), warnings, warnings));
    }

    private static Object value(String name) {
        return new Schema(SERVE.getCommandSpec()).arguments().get(name).getValue();
    }
}
