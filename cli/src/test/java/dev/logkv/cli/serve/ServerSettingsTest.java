package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Options;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PasswordSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the checks of the {@code serve} command's arguments. No port is bound. */
class ServerSettingsTest {

    private static final Streams STREAMS =
            Streams.of(
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    OutputStream.nullOutputStream());

    @TempDir Path temp;

    @Test
    void scrubRate_flag_reachesTheStoreOptions() throws IOException {
        Options defaults = settings().options().storeOptions().build();
        Options off = settings("--scrub-rate", "0").options().storeOptions().build();
        Options on = settings("--scrub-rate", "8M").options().storeOptions().build();

        assertThat(List.of(defaults, off, on))
                .map(Options::scrubBytesPerSecond)
                .containsExactly(1L << 20, 0L, 8L << 20);
    }

    @Test
    void maxDisk_withAPolicy_reachesTheStoreOptions() throws IOException {
        ServerSettings cache = settings("--max-disk", "1G", "--maxmemory-policy", "allkeys-lru");

        assertThat(cache.options().storeOptions().build().diskBytesMax()).isEqualTo(1L << 30);
    }

    @Test
    void passwordFile_asEditorsSaveIt_givesThePassword() throws IOException {
        for (String form : List.of("%s", "%s\n", "%s\r\n", "\ufeff%s\r\n", "%s\n\n")) {
            byte[] content =
                    String.format(Locale.ROOT, form, " gr\u00fcn ")
                            .getBytes(StandardCharsets.UTF_8);

            assertThat(PasswordSource.ofFile(file(content), STREAMS)).isEqualTo(" gr\u00fcn ");
        }
    }

    @Test
    void passwordFile_inUtf16OrWithBlankLines_givesThePassword() throws IOException {
        for (var charset :
                List.of(
                        StandardCharsets.UTF_8,
                        Charset.forName("x-UTF-16LE-BOM"),
                        StandardCharsets.UTF_16)) {
            for (String form :
                    List.of("gr\u00fcn", "\ufeffgr\u00fcn\r\n", "\r\ngr\u00fcn\r\n \r\n")) {
                assertThat(PasswordSource.ofFile(file(form.getBytes(charset)), STREAMS))
                        .isEqualTo("gr\u00fcn");
            }
        }
    }

    @Test
    void passwordFile_withALikelySlip_keepsItAndWarns() throws IOException {
        Map<String, String> warnings =
                Map.of(
                        "hunter2 ",
                        "ends with a space",
                        "\thunter2",
                        "begins with a space",
                        "\"hunter2\"",
                        "enclosed in quotes",
                        "hunter2\u200b",
                        "invisible character");
        for (var each : warnings.entrySet()) {
            var said = new ByteArrayOutputStream();
            var streams =
                    Streams.of(
                            InputStream.nullInputStream(), OutputStream.nullOutputStream(), said);
            Path file = file((each.getKey() + "\r\n").getBytes(StandardCharsets.UTF_8));

            assertThat(PasswordSource.ofFile(file, streams)).isEqualTo(each.getKey());
            assertThat(said.toString(StandardCharsets.UTF_8))
                    .contains(each.getValue())
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void passwordFile_thatIsUnusable_isRefused_withoutShowingIt() {
        refusesFile(new byte[0], "is empty");
        refusesFile("\ufeff \r\n".getBytes(StandardCharsets.UTF_8), "is empty");
        refusesFile("hunter2\nmore".getBytes(StandardCharsets.UTF_8), "more than one line");
        refusesFile("hunter2\u00fc".getBytes(StandardCharsets.ISO_8859_1), "save it as UTF-8");
        refusesFile("hunter2".repeat(3_000).getBytes(StandardCharsets.UTF_8), "larger than");
        fails(() -> PasswordSource.ofFile(temp, STREAMS), ExitCodes.BAD_INPUT, "is a directory");
    }

    @Test
    void passwordVariable_thatIsEmpty_doesNotMeanNoPassword() {
        assertThat(PasswordSource.ofText(PasswordSource.VARIABLE, null)).isNull();
        assertThat(PasswordSource.ofText(PasswordSource.VARIABLE, "secret\n")).isEqualTo("secret");
        fails(
                () -> PasswordSource.ofText(PasswordSource.VARIABLE, ""),
                ExitCodes.USAGE,
                "LOGKV_PASSWORD is empty");
    }

    @Test
    void passwordVariable_longerThanClientsMaySend_isRefused() {
        String longest = "\u00e9".repeat(8 << 10);
        assertThat(PasswordSource.ofText(PasswordSource.VARIABLE, longest)).isEqualTo(longest);
        fails(
                () -> PasswordSource.ofText(PasswordSource.VARIABLE, longest + "x"),
                ExitCodes.USAGE,
                "16 KiB");
    }

    @Test
    void bind_beyondLoopback_needsAuthentication() throws IOException {
        fails(() -> settings("--bind", "0.0.0.0"), ExitCodes.USAGE, "give --password-file");

        Path password = file(new byte[] {'x'});
        assertThat(settings("--bind", "0.0.0.0", "--password-file", "" + password).protection())
                .startsWith("no TLS, password");
    }

    @Test
    void bind_withoutAPassword_needsTheOption_whichDoesNotOpenTheRaftPort() throws IOException {
        String open = "--allow-no-password";
        String acl = "--acl-file=" + aclFile("user default on nopass");
        fails(() -> settings("--bind=0.0.0.0"), ExitCodes.USAGE, open);
        assertThatThrownBy(() -> settings("--bind=0.0.0.0", acl)).hasMessageContaining(open);

        assertThat(settings("--bind=0.0.0.0", open).protection()).startsWith("no TLS, no password");
        assertThat(settings("--bind=0.0.0.0", open, acl).protection()).contains("ACL file");
        fails(
                () -> settings("--bind=0.0.0.0", open, "--cluster-init", "--advertise=a"),
                ExitCodes.USAGE,
                "--cluster-tls-cert");
    }

    @Test
    void aclFile_isChecked_andCountsAsAuthentication() throws IOException {
        String hashed = aclFile("user a on #" + "0".repeat(64));
        assertThat(settings("--bind", "0.0.0.0", "--acl-file", hashed).protection())
                .startsWith("no TLS, ACL file");

        String empty = aclFile("\nuser a on >");
        fails(() -> settings("--acl-file", empty), ExitCodes.BAD_INPUT, "line 2: a password");
        fails(() -> settings("--join-user", "a"), ExitCodes.USAGE, "need --join");
    }

    private String aclFile(String text) throws IOException {
        return file(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Test
    void arguments_thatAreWrong_nameTheirOption() throws IOException {
        String empty = file(new byte[0]).toString();
        String missing = temp.resolve("missing").toString();

        fails(() -> settings("--port", "65536"), ExitCodes.USAGE, "--port is 65536");
        fails(() -> settings("--http-port", "-1"), ExitCodes.USAGE, "--http-port is -1");
        fails(() -> settings("--http-host", "db1"), ExitCodes.USAGE, "needs --http-port");
        fails(
                () -> settings("--script-time", "1s", "--scripts=false"),
                ExitCodes.USAGE,
                "--script-time and --script-memory need --scripts");
        fails(() -> settings("--backup-single-writer"), ExitCodes.USAGE, "* options need --backup");
        fails(() -> settings("--max-clients", "0"), ExitCodes.USAGE, "--max-clients is 0");
        fails(() -> settings("--io-threads", "0"), ExitCodes.USAGE, "--io-threads is 0");
        fails(() -> settings("--shard-threads", "129"), ExitCodes.USAGE, "--shard-threads is 129");
        fails(() -> settings("--notify-keyspace-events", "Eq"), ExitCodes.USAGE, "are 'Eq'");
        fails(() -> settings("--bind", ""), ExitCodes.USAGE, "--bind ''");
        fails(() -> settings("--tls-ca", empty), ExitCodes.USAGE, "both --tls-cert and --tls-key");
        fails(
                () -> settings("--tls-cert", empty, "--tls-key", missing),
                ExitCodes.BAD_INPUT,
                "there is no file " + missing);
        fails(
                () -> settings("--tls-cert", empty, "--tls-key", empty),
                ExitCodes.BAD_INPUT,
                "no certificate");
    }

    @Test
    void clusterArguments_thatAreWrong_nameTheirOption() throws IOException {
        String file = file(new byte[] {'x'}).toString();
        Map<String, String> reasons =
                Map.of(
                        "--cluster-init --join h:1", "either --cluster-init or --join",
                        "--cluster-init --shards 0", "--shards is 0; must be between 1 and 256",
                        "--cluster-init --shards 257", "--shards is 257",
                        "--join h:1 --shards 2", "--shards needs --cluster-init",
                        "--join h:1 --raft-port 0", "--raft-port is 0",
                        "--advertise db1", "does not belong to a cluster; add --join",
                        "--join h:1 --cluster-tls-ca FILE", "needs all of --cluster-tls-cert",
                        "--join h:1 --bind 0.0.0.0 --password-file FILE", "needs --advertise",
                        "--join h:1 --bind 0.0.0.0 --password-file FILE --advertise db1",
                                "nodes must authenticate");

        reasons.forEach((arguments, reason) ->
                fails(
                        () ->
                                settings(
                                        Stream.of(arguments.split(" "))
                                                .map(word -> word.replace("FILE", file))
                                                .toArray(String[]::new)),
                        ExitCodes.USAGE,
                        reason));
        fails(
                () ->
                        settings(
                                "--cluster-init",
                                "--cluster-tls-cert",
                                file,
                                "--cluster-tls-key",
                                file,
                                "--cluster-tls-ca",
                                file),
                ExitCodes.BAD_INPUT,
                "no certificate");
    }

    @Test
    void membersDirectory_acceptsJoin_butNotClusterInit() throws IOException {
        assertThat(settings(true, "--join", "h:1", "--raft-port", "9").protection())
                .startsWith("no TLS");
        fails(() -> settings(false, "--cluster-recover", "id"), ExitCodes.USAGE, "of a member");
        fails(() -> settings(true, "--cluster-init"), ExitCodes.USAGE, "without --cluster-init");
    }

    @Test
    void clientsMax_aboveTheLimitOnOpenFiles_isLowered_withAWarning() {
        var warnings = new ArrayList<String>();

        assertThat(ServerSettings.clientsMax(640, 1_024, warnings::add)).isEqualTo(640);
        assertThat(ServerSettings.clientsMax(16_384, 17_000, warnings::add)).isEqualTo(16_384);
        assertThat(warnings).isEmpty();
        assertThat(ServerSettings.clientsMax(16_384, 1_024, warnings::add)).isEqualTo(640);
        assertThat(warnings).singleElement().asString().contains("only 640", "1,024", "ulimit -n");
        assertThat(ServerSettings.clientsMax(99_999, 65_536, _ -> {})).isEqualTo(56_960);
        fails(() -> ServerSettings.clientsMax(1, 256, _ -> {}), ExitCodes.UNUSABLE, "ulimit -n");
    }

    private void refusesFile(byte[] content, String reason) {
        fails(() -> PasswordSource.ofFile(file(content), STREAMS), ExitCodes.BAD_INPUT, reason);
    }

    private static void fails(ThrowingCallable call, int exitCode, String reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.exitCode()).isEqualTo(exitCode))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }

    private static ServerSettings settings(String... arguments) throws IOException {
        return settings(false, arguments);
    }

    private static ServerSettings settings(boolean isMember, String... arguments)
            throws IOException {
        var command = new CommandLine(ServeCommand.class);
        command.parseArgs(arguments);
        return ServerSettings.of(
                new ServeArguments(command.getCommandSpec(), null, null),
                isMember,
                0,
                STREAMS,
                _ -> {});
    }

    private Path file(byte[] content) throws IOException {
        return Files.write(temp.resolve("file"), content);
    }
}
