package dev.logkv.cli;

import dev.logkv.Bucket;
import dev.logkv.Options;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.data.GetCommand;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fast path for {@code get DIR KEY [--bucket NAME]} that bypasses picocli, because loading
 * picocli takes longer than opening a store and reading a key. Any other form, and any failure,
 * falls back to {@link GetCommand}.
 */
final class PlainGet {

    private final String directory;
    private final String key;
    private final String bucket;

    private PlainGet(String directory, String key, String bucket) {
        this.directory = directory;
        this.key = key;
        this.bucket = bucket;
    }

    /** Returns the lookup that the arguments describe, or null if they have any other form. */
    static @Nullable PlainGet of(String... args) {
        if (args.length == 0 || !args[0].equals("get")) {
            return null;
        }
        List<String> words = new ArrayList<>();
        String bucket = null;
        for (int i = 1; i < args.length; i++) {
            boolean isBucket = args[i].equals("-b") || args[i].equals("--bucket");
            if (isBucket && bucket == null && i + 1 < args.length) {
                i++;
                bucket = args[i];
            } else {
                words.add(args[i]);
            }
            if (args[i].isEmpty() || args[i].startsWith("-") || args[i].indexOf('\ufffd') >= 0) {
                return null;
            }
        }
        return words.size() == 2
                ? new PlainGet(words.get(0), words.get(1), bucket == null ? "" : bucket)
                : null;
    }

    /**
     * Prints the value and returns the exit code. Returns a negative number, without any output, if
     * the caller must fall back to the full command.
     *
     * @throws dev.logkv.cli.console.OutputFailure if the value cannot be written
     */
    int run(Streams streams) {
        var news = new ByteArrayOutputStream();
        byte[] value;
        try (Stores.Session session = open(news)) {
            if (!bucket.isEmpty() && !session.db().bucketNames().contains(bucket)) {
                return -1;
            }
            Bucket entries = session.db().bucket(bucket);
            value =
                    entries.get(
                            new BucketText(session.db(), bucket, "--hex")
                                    .key(Field.of(Source.TEXT, key), false));
            if (value == null && ReservedBuckets.mayBeMeant(session.db(), bucket)) {
                return -1;
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            return -1; // the full command reports the error
        }
        streams.err().writeBytes(news.toByteArray());
        if (value == null) {
            return ExitCodes.ABSENT;
        }
        Output out = streams.out();
        out.write(value);
        out.write('\n');
        out.flush();
        return ExitCodes.OK;
    }

    private Stores.Session open(ByteArrayOutputStream news) {
        return new DiskStores(
                        Options.builder(), new PrintStream(news, true, StandardCharsets.UTF_8))
                .openToRead(Path.of(directory));
    }
}
