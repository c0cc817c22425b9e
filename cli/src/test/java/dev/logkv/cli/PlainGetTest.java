package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.console.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fast path for {@code get} gives the same answers as the picocli command. */
@Tag("text")
@Tag("slow")
@Tag("portable")
class PlainGetTest {

    @TempDir Path temp;

    private Path store;

    @BeforeEach
    void createStore() {
        store = temp.resolve("store");
        Cli.run("put", store, "k", "v");
        Cli.run("put", store, "K\u00e4ufe", "1\n2", "--bucket", "K\u00e4ufe");
        Cli.run("put", store, "empty", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get|S|k",
                "get|S|empty",
                "get|S|absent",
                "get|S|K\u00e4ufe|-b|K\u00e4ufe",
                "get|--bucket|K\u00e4ufe|S|K\u00e4ufe",
                "get|S|-b|K\u00e4ufe|k",
                "get|S|k|-b|absent",
                "get|S/none|k",
                "get|S/LOCK|k"
            })
    void plainCommand_answersLikeTheOther(String command) {
        String[] args = command.replace("S", store.toString()).split("\\|");

        assertThat(PlainGet.of(args)).isNotNull();
        assertThat(run((Object[]) args)).isEqualTo(Cli.run((Object[]) args));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get",
                "get|S",
                "get|S|k|more",
                "get|S|k|--raw",
                "get|S|k|--bucket",
                "get|S|k|--bucket=x",
                "get|S|k|-b|x|-b|y",
                "get|S|-k",
                "get|S|",
                "get||k",
                "get|S|k|-b|",
                "get|S|--|k",
                "get|S|k\ufffd",
                "put|S|k",
                "GET|S|k"
            })
    void anythingElse_isNotPlain(String command) {
        assertThat(PlainGet.of(command.split("\\|", -1))).isNull();
    }

    @Test
    void damage_isExplained() throws IOException {
        Path log = store.resolve("000000000001.log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[100] ^= 1;
        Files.write(log, bytes);

        Cli.Result result = run("get", store, "k");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("000000000001.log", "logkv repair");
    }

    @Test
    void storeThatIsOpen_isReadAsOfNow_andSaidOnce() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("").put("k".getBytes(StandardCharsets.UTF_8), new byte[] {'w'});
            db.sync();

            Cli.Result present = run("get", store, "k");
            Cli.Result absent = run("get", store, "k", "-b", "absent");

            assertThat(present.out()).isEqualTo("w\n");
            assertThat(present.err()).containsOnlyOnce("the store is open in");
            assertThat(absent.exitCode()).isEqualTo(1);
            assertThat(absent.err()).containsOnlyOnce("the store is open in");
        }
    }

    @Test
    void expiredValue_isAbsent() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("").put(new byte[] {'t'}, new byte[] {'v'}, Duration.ofNanos(1));
        }
        Cli.Result result = run("get", store, "t");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
    }

    /** Runs the command as the process does. */
    private static Cli.Result run(Object... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        String[] args = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
        int exitCode = Main.run(args, Streams.of(InputStream.nullInputStream(), out, err));
        return new Cli.Result(
                exitCode,
                out.toString(StandardCharsets.ISO_8859_1),
                err.toString(StandardCharsets.UTF_8));
    }
}
