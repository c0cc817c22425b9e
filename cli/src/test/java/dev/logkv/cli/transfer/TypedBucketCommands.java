package dev.logkv.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs commands on the bucket b. In files and JSON, ' stands for a double quote and ~ for a line
 * break.
 */
abstract class TypedBucketCommands {
    static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    @TempDir Path store;

    static <T extends Record> Codec<T> named(Class<T> type) {
        return Codec.ofNamedRecord(LOOKUP, type);
    }

    void create(KeyCodec<?> keys, Codec<?> values) {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("b", keys, values);
        }
    }

    String out(String command) {
        return ok(command, "").out().replace('"', '\'').replace('\n', '~');
    }

    Cli.Result ok(String command, String input) {
        Cli.Result result = run(command, input);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    String refused(String command, String input) {
        Cli.Result result = run(command, input);
        assertThat(result.exitCode()).as(input).isNotZero();
        return result.err();
    }

    /** Runs a command on the bucket. In an argument, ^ stands for a space. */
    Cli.Result run(String command, String input) {
        var words =
                new ArrayList<Object>(
                        Stream.of(command.split(" ")).map(word -> word.replace('^', ' ')).toList());
        words.addAll(1, List.of(store, "-b", "b"));
        byte[] file = input.replace('\'', '"').replace('~', '\n').getBytes(UTF_8);
        return Cli.runWithInput(file, words.toArray());
    }
}
