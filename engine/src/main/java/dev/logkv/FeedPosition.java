package dev.logkv;

import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A resume point in a {@link ChangeFeed}. For exactly-once processing, save {@link #toString}
 * atomically with the applied changes, and resume with {@link LogKV#changesAfter(String,
 * FeedPosition)}. No change is then repeated or skipped.
 *
 * <p>Unlike a sequence number, a position identifies its store, and differs for each part of a bulk
 * load. Every other store rejects it, including a checkpoint and a restored or repaired store.
 *
 * <p>Immutable and thread-safe. Two positions are equal if they denote the same point in the same
 * store, even if their text forms differ.
 */
public final class FeedPosition implements Comparable<FeedPosition> {

    /** The text form; see docs/format/position.md. Users persist it: never change. */
    private static final Pattern TEXT =
            Pattern.compile(
                    "p1:([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(\\d{1,18}):(\\d{1,18})"
                            + ":\\d{1,12}:\\d{1,12}:[0-9a-f]{8}");

    private final String text;
    private final UUID storeId;
    private final long sequence;
    private final long loadedEntries;

    private FeedPosition(Matcher fields) {
        this.text = fields.group();
        this.storeId = UUID.fromString(fields.group(1));
        this.sequence = Long.parseLong(fields.group(2));
        this.loadedEntries = Long.parseLong(fields.group(3));
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is not a position, or is truncated
     */
    public static FeedPosition parse(String text) {
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a feed position; pass the complete text of a position");
        }
        return new FeedPosition(fields);
    }

    /** Returns the {@linkplain LogKV#storeId id} of the store. */
    public UUID storeId() {
        return storeId;
    }

    /**
     * Returns the last sequence number before this position. Inside a bulk load, that is the last
     * one before the load.
     */
    public long sequence() {
        return sequence;
    }

    /** Returns whether this position is between two parts of a bulk load. */
    public boolean isInsideLoad() {
        return loadedEntries > 0;
    }

    /**
     * Compares two positions in feed order.
     *
     * @throws IllegalArgumentException if the positions belong to different stores
     */
    @Override
    public int compareTo(FeedPosition other) {
        if (!storeId.equals(other.storeId)) {
            throw new IllegalArgumentException(
                    "cannot compare positions of different stores: %s and %s"
                            .formatted(storeId, other.storeId));
        }
        int order = Long.compare(sequence, other.sequence);
        return order != 0 ? order : Long.compare(loadedEntries, other.loadedEntries);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FeedPosition position
                && storeId.equals(position.storeId)
                && compareTo(position) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(storeId, sequence, loadedEntries);
    }

    /** Returns the text form to persist: at most 128 ASCII letters, digits, colons and hyphens. */
    @Override
    public String toString() {
        return text;
    }
}
