package dev.logkv.tests.feed;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the batches of a change feed as strings, for assertions. */
public final class FeedWords {

    private FeedWords() {}

    /** Returns all batches that are currently available, one string each. */
    public static List<String> words(ChangeFeed feed) {
        List<String> words = new ArrayList<>();
        for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
            words.add(words(batch));
        }
        return words;
    }

    static String words(@Nullable ChangeBatch batch) {
        return batch == null ? "nothing" : words(batch.changes());
    }

    static String words(List<Change> changes) {
        return String.join("; ", changes.stream().map(FeedWords::words).toList());
    }

    private static String words(Change change) {
        return switch (change) {
            case Change.Put put ->
                    "put %s %s=%s%s"
                            .formatted(
                                    put.bucket(),
                                    text(put.key()),
                                    text(put.value()),
                                    put.expiry() == null ? "" : " until " + put.expiry());
            case Change.Delete delete -> "delete " + delete.bucket() + " " + text(delete.key());
            case Change.DeleteRange delete -> "delete " + delete.bucket() + " " + delete.range();
            case Change.DropBucket drop -> "drop " + drop.bucket();
        };
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
