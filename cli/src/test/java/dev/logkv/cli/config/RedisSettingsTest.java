package dev.logkv.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.cli.Cli;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PathConverter;
import dev.logkv.cli.serve.ServeCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests what becomes of the arguments and files of {@code redis-server}. */
@Tag("slow")
@Tag("portable")
class RedisSettingsTest {
    private static final CommandLine SERVE = new CommandLine(ServeCommand.class);

    static {
        PathConverter.register(SERVE, name -> name);
    }

    @TempDir Path temp;

    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--port 7000                                     | port 7000",
                "--appendfsync ALWAYS                            | sync yes",
                "--appendfsync always --appendfsync no           | # sync: no",
                "--maxclients 9                                  | max-clients 9",
                "--replica-serve-stale-data no                   | replica-serve-stale-data no",
                "--slave-serve-stale-data no                     | replica-serve-stale-data no",
                "--lua-time-limit 9000                           | script-time 1d",
                "--script-time 9s                                | script-time 9s",
                "--maxmemory 1gb --maxmemory-policy volatile-lfu | max-disk 2048M",
                "--maxmemory 1gb --maxmemory-policy volatile-lfu | maxmemory-policy volatile-lru",
                "--maxmemory 9 --maxmemory-policy allkeys-lru    | max-disk 32M",
                "--maxmemory 1gb --maxmemory-policy noeviction   | # max-disk: no bound",
                "--maxmemory 0 --maxmemory-policy allkeys-lru    | # maxmemory-policy: noeviction",
                "--maxmemory 1g --max-disk 9G                    | max-disk 9G",
                "--protected-mode no                             | # allow-no-password: no",
                "--cluster-enabled no --tls-port 0               | # scripts: yes",
                "--loadmodule /usr/lib/redis/modules/rejson.so   | # json-type: yes",
                "--loadmodule /usr/lib/valkey/libjson.so         | # json-type: yes",
                "--loadmodule rejson.so --json-type no           | json-type no",
                "--loadmodule redisbloom.so                      | # json-type: yes",
                "--scripts no                                    | scripts no"
            })
    void argument_givesItsSetting(String arguments, String line) throws IOException {
        assertThat(apply(Map.of(), arguments.split(" ")).report().lines())
                .anyMatch(each -> each.startsWith(line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--user                       | needs a name",
                "--rename-command FLUSHALL x  | acl-file",
                "--tls-port 6380              | tls-cert",
                "--tls-ca-cert-file ca.pem    | tls-ca",
                "--tls-auth-clients yes       | tls-ca",
                "--appendonly yes redis.conf  | first argument",
                "--save 60 1 -                | first argument",
                "--appendonly true            | yes or no",
                "--timeout abc                | needs a number",
                "--replicaof master 6379      | cluster-peers",
                "--cluster-enabled yes        | cluster-peers",
                "--min-replicas-to-write 1    | majority",
                "--appendfsync alway          | sync yes",
                "--loadmodule search.so       | no modules",
                "--loadmodule ldap.so hunter2 --loadmodule rejson.so | ldap.so",
                "--loadmodule rejson.so/my.so | no modules",
                "--loadmodule                 | needs a value",
                "--preload-file rdb:/old.rdb  | dbfilename",
                "--import-mode yes            | cannot apply",
                "--unixsocketgroup web        | cannot apply",
                "--tls-protocols TLSv1.3      | cannot apply",
                "--tls-key-file-pass hunter2  | cannot apply",
                "--ts-cert server.pem         | did you mean",
                "--backup-sealed 1            | unknown setting",
                "--databases 17               | 16 databases",
                "--port 0                     | listens on TCP",
                "--requirepass                | may read its file",
                "--requirepass --hz 10        | may read its file",
                "--include [[:digit:]].conf   | write a range",
                "--include [1.conf            | cannot expand",
                "--dir src --include pom.x*   | there is no file",
                "missing*.conf                | there is no file",
                "--user default on > +@all    | empty password",
                "--requirepass my hunter2     | exactly one value",
                "--requirepass=hunter2        | a name, a space and a value",
                "--requirepas hunter2         | unknown setting",
                "--aclfile                    | needs a value",
                "--maxmemory lots             | not a size",
                "missing.conf                 | there is no file"
            })
    void unsupportedArgument_isRefusedWithItsReplacement(String arguments, String advice) {
        assertThatThrownBy(() -> apply(Map.of(), arguments.split(" +")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void file_asEditorsSaveIt_isOverriddenByArguments_andOverridesVariables() throws IOException {
        Path secret = Files.writeString(temp.resolve("secret.conf"), "requirepass \"\\x41 ü#\"");
        Path file =
                Files.writeString(
                        temp.resolve("redis.conf"),
                        "\ufeff# Redis\r\nport 1\r\n\tBIND 127.0.0.1\r\nprotected-mode yes\r\ninclude '%s'\r\nsave \"\"\r\nhz 10\r\ntimeout 60\r\n"
                                .formatted(secret));

        Configuration configuration =
                apply(
                        Map.of(
                                "LOGKV_BIND", "0.0.0.0",
                                "LOGKV_ALLOW_NO_PASSWORD", "yes",
                                "LOGKV_SCRIPTS", "no"),
                        file.toString(),
                        "--port 2");

        assertThat(configuration.password()).isEqualTo("A ü#");
        assertThat(configuration.report().lines())
                .map(line -> line.replaceFirst(" +#.*", ""))
                .contains("port 2", "bind 127.0.0.1", "allow-no-password no", "scripts no");
        RedisSettings redis = Objects.requireNonNull(configuration.redis());
        assertThat(redis.parameters()).isEqualTo(Map.of("timeout", "60"));
        assertThat(redis.value("save", "stock")).isEmpty();
        assertThat(String.join("\n", redis.notes())).contains("a restart keeps all data", ": hz");
        assertThat(messages.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void savePoints_addUp_andTheSearchModuleGivesItsDialect() throws IOException {
        RedisSettings redis =
                Objects.requireNonNull(
                        apply(
                                        Map.of(),
                                        "--save 60 9",
                                        "--save 5 1",
                                        "--loadmodule redisearch.so DEFAULT_DIALECT 2")
                                .redis());

        assertThat(redis.value("save", "stock")).isEqualTo("60 9 5 1");
        assertThat(redis.parameters()).containsEntry("search-default-dialect", "2");
    }

    @Test
    void file_withTheDefaultsAndModulesOfRedis8_isAccepted_andWarnsOfEachModule()
            throws IOException {
        Files.writeString(
                temp.resolve("core.conf"),
                """
                backupdirname "backupdir"
                backup-sealed-ttl 0
                preload-file ""
                tls-cert-file ""
                """);
        Path file =
                Files.writeString(
                        temp.resolve("full.conf"),
                        """
                        include core.conf
                        loadmodule ./modules/redisbloom/redisbloom.so
                        loadmodule /usr/lib/redis/modules/redisearch.so OSS_GLOBAL_PASSWORD hunter2
                        loadmodule "/opt/my modules/rejson.so"
                        search-_numeric-compress no
                        ts-compaction-policy ""
                        bf-error-rate 0.01
                        cf-bucket-size 2
                        json-auto-create-deep-paths no
                        """);

        Cli.Result result =
                Cli.run(
                        "serve",
                        "--check",
                        "--as-redis-server",
                        "--dir",
                        temp,
                        "--include",
                        file,
                        "--loadmodule",
                        "/usr/local/lib/redis/modules//redistimeseries.so");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err())
                .contains(
                        "data of redisbloom.so, redistimeseries.so\n",
                        "no effect: backupdirname, backup-sealed-ttl,",
                        "cf-bucket-size")
                .doesNotContain("hunter2");
    }

    @Test
    void jsonModule_yieldsToTheVariable_andIsThenReported() throws IOException {
        Configuration configuration =
                apply(Map.of("LOGKV_JSON_TYPE", "false"), "--loadmodule", "rejson.so");

        assertThat(Objects.requireNonNull(configuration.redis()).moduleWarning())
                .hasValueSatisfying(warning -> assertThat(warning).endsWith("rejson.so"));
    }

    @Test
    void password_mayBeginWithHyphens_andAnEmptyOneIsNone() throws IOException {
        assertThat(apply(Map.of(), "--requirepass", "--x", "--hz", "1").password())
                .isEqualTo("--x");
        assertThat(apply(Map.of(), "--requirepass", "").password()).isNull();
    }

    @Test
    void storeAtTheLastDirAlone_staysInUse() throws IOException {
        Files.createDirectory(temp.resolve("store"));
        Path cwd = Path.of("").toAbsolutePath();
        assumeTrue(Objects.equals(cwd.getRoot(), temp.getRoot()), "both are on one drive");
        Path relative = cwd.relativize(temp);

        Configuration configuration = apply(Map.of(), "--dir src", "--dir", relative.toString());

        assertThat(Objects.requireNonNull(configuration.redis()).directory()).isEqualTo(temp);
    }

    @Test
    void relativePaths_followTheDirectoryAsInRedis() throws IOException {
        Files.writeString(temp.resolve("inner.conf"), "dir data");

        Configuration configuration =
                apply(
                        Map.of(),
                        "--aclfile users.acl",
                        "--dir",
                        temp.toString(),
                        "--include inner.conf",
                        "--unixsocket redis.sock");

        Path data = temp.resolve("data");
        assertThat(Objects.requireNonNull(configuration.redis()).directory()).isEqualTo(data);
        assertThat(SERVE.getCommandSpec().args())
                .map(argument -> argument.<Object>getValue())
                .contains(
                        data.resolve("store"),
                        data.resolve("users.acl"),
                        data.resolve("redis.sock"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a/*.conf      | 2",
                "a/[13].conf   | 1",
                "a/[^2].conf   | 1",
                "a/[!2].conf   | 1",
                "*/1.conf      | 3",
                "?/2.con?      | 2",
                "c/*           | none",
                "c/.*          | 4",
                "a/{1,2}*      | none",
                "missing/*.conf | none"
            })
    void include_takesThePatternsOfRedis(String pattern, String lastValue) throws IOException {
        int value = 0;
        for (String name : List.of("a/1.conf", "a/2.conf", "b/1.conf", "c/.hidden.conf", "file")) {
            Files.createDirectories(temp.resolve(name).getParent());
            Files.writeString(temp.resolve(name), "hz " + ++value);
        }

        Configuration configuration =
                apply(Map.of(), "--dir", temp.toString(), "--include", pattern);

        assertThat(Objects.requireNonNull(configuration.redis()).value("hz", "none"))
                .isEqualTo(lastValue);
    }

    @ParameterizedTest
    @CsvSource({"a[1].conf", "a[1.conf", "[b]/a.conf"})
    void relativePath_ofAnExistingFileWithABracket_isNoPattern(String name) throws IOException {
        Path file = temp.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "requirepass literal");
        Files.writeString(temp.resolve("a1.conf"), "requirepass matched");

        assertThat(apply(Map.of(), "--dir", temp.toString(), "--include", name).password())
                .isEqualTo("literal");
        assertThat(apply(Map.of(), fromWorkingDirectory(file)).password()).isEqualTo("literal");
    }

    @Test
    void include_withABracket_foundOnlyFromTheWorkingDirectory_isRefused() throws IOException {
        String name =
                fromWorkingDirectory(Files.writeString(temp.resolve("a[1].conf"), "requirepass x"));

        assertThatThrownBy(() -> apply(Map.of(), "--dir src", "--include", name))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("there is no file");
    }

    private static String fromWorkingDirectory(Path file) {
        Path cwd = Path.of("").toAbsolutePath();
        assumeTrue(Objects.equals(cwd.getRoot(), file.getRoot()), "both are on one drive");
        return cwd.relativize(file).toString().replace('\\', '/');
    }

    private Configuration apply(Map<String, String> environment, String... arguments)
            throws IOException {
        SERVE.parseArgs();
        Streams streams = Streams.of(InputStream.nullInputStream(), messages, messages);
        return Configuration.apply(SERVE, null, List.of(arguments), environment, streams);
    }
}
