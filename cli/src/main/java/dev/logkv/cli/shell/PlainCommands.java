package dev.logkv.cli.shell;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.OutputFailure;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.Expiries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fast path for simple {@code put}, {@code get} and {@code delete} lines in scripts. It bypasses
 * picocli, whose parsing costs many times more than these commands. Not thread-safe.
 */
final class PlainCommands {

    /** Returned instead of an exit code if the fast path does not apply. */
    static final int NOT_PLAIN = -1;

    private final LogKV db;
    private final Output out;

    /**
     * The cached text converters, by bucket name. Cleared whenever a command goes through picocli,
     * because that command may drop a bucket or change its codecs.
     */
    private final Map<String, BucketText> texts = new HashMap<>();

    PlainCommands(LogKV db, Output out) {
        this.db = db;
        this.out = out;
    }

    /**
     * Runs a command and returns its exit code, or {@link #NOT_PLAIN} if the caller must run the
     * command through picocli. A failure also returns {@code NOT_PLAIN}, so that the run through
     * picocli reports the error.
     */
    int run(List<String> words) {
        int exitCode = runIfPlain(words);
        if (exitCode == NOT_PLAIN) {
            texts.clear();
        }
        return exitCode;
    }

    private int runIfPlain(List<String> words) {
        int last = words.size() - 1;
        boolean hasBucket = last > 2 && words.get(last - 1).equals("-b");
        int arguments = hasBucket ? last - 2 : last;
        for (int i = 1; i <= last; i++) {
            if (!(hasBucket && i == last - 1) && !isPlain(words.get(i))) {
                return NOT_PLAIN;
            }
        }
        try {
            return run(words, arguments, hasBucket ? db.findBucket(words.get(last)) : db);
        } catch (OutputFailure e) {
            throw e;
        } catch (RuntimeException e) {
            return NOT_PLAIN;
        }
    }

    /** Returns whether a word is not an option and has no undecodable character. */
    private static boolean isPlain(String word) {
        return !word.startsWith("-") && word.indexOf('\ufffd') < 0;
    }

    private int run(List<String> words, int arguments, @Nullable Bucket bucket) {
        String name = words.getFirst();
        if (bucket == null) {
            return NOT_PLAIN;
        }
        BucketText text =
                texts.computeIfAbsent(bucket.name(), each -> new BucketText(db, each, "--hex"));
        if (!name.equals("get")) {
            ReservedBuckets.checkWritable(db, bucket.name());
        }
        if (arguments == 2 && name.equals("put")) {
            byte[] key = text.key(field(words, 1), true);
            byte[] value = text.merged(key, field(words, 2));
            if (text.takeIncomplete()
                    || (text.wasPartial(key) && Expiries.of(bucket, key) != null)) {
                return NOT_PLAIN; // the full command warns of an incomplete record, and keeps the
                // expiry
            }
            bucket.put(key, value, Durability.BUFFERED);
            return ExitCodes.OK;
        }
        if (arguments == 1 && name.equals("delete")) {
            bucket.delete(text.key(field(words, 1), false), Durability.BUFFERED);
            return ExitCodes.OK;
        }
        if (arguments == 1 && name.equals("get")) {
            return print(bucket.get(text.key(field(words, 1), false)));
        }
        return NOT_PLAIN;
    }

    private int print(byte @Nullable [] value) {
        if (value == null) {
            return ExitCodes.ABSENT;
        }
        out.write(value);
        out.write('\n');
        return ExitCodes.OK;
    }

    private static Field field(List<String> words, int index) {
        return Field.of(Source.TEXT, words.get(index));
    }
}
