package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Entry;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects duplicate keys during one import, and applies the {@link OnDuplicate} rule to them. Not
 * thread-safe.
 */
final class KeyGuard {

    /** The width of {@link OnDuplicate#ORDERED} numbers. Part of stored keys: never change. */
    private static final int ORDERED_DIGITS = 10;

    private final OnDuplicate rule;
    private final String separator;

    /** The keys of the pending batch. */
    private final List<byte[]> waiting;

    /** Whether earlier batches were not stored, so that only their hashes reveal a duplicate. */
    private final boolean isDryRun;

    private @Nullable Bucket bucket;
    private SeenKeys seen = new SeenKeys();

    /** The next suffix for each duplicated key. */
    private final Map<String, Long> numbers = new HashMap<>();

    private byte @Nullable [] leastStored;
    private byte @Nullable [] greatestStored;
    private long inImport;
    private long inStore;
    private boolean isOrderLost;

    /**
     * Starts an import.
     *
     * @param bucket the bucket, or null if it does not exist in a dry run
     * @param separator goes between a key and its numeric suffix
     * @param waiting a live view of the keys that are accepted but not yet stored
     */
    KeyGuard(
            @Nullable Bucket bucket,
            OnDuplicate rule,
            String separator,
            List<byte[]> waiting,
            boolean isDryRun) {
        this.isDryRun = isDryRun;
        this.bucket = bucket;
        this.rule = rule;
        this.separator = separator;
        this.waiting = waiting;
        readBounds();
    }

    /** Switches to another bucket. The pending batch must be stored first. */
    void moveTo(@Nullable Bucket next) {
        bucket = next;
        seen = new SeenKeys();
        numbers.clear();
        readBounds();
    }

    private void readBounds() {
        Entry first = bucket == null ? null : bucket.first();
        Entry last = bucket == null || first == null ? null : bucket.last();
        leastStored = first == null ? null : first.key();
        greatestStored = last == null ? null : last.key();
    }

    /**
     * Returns the key to store a record under, or null to skip the record.
     *
     * @throws BadRecordException if the rule refuses the duplicate
     */
    byte @Nullable [] keyFor(Supplier<String> place, byte[] key) throws BadRecordException {
        if (!isTaken(key)) {
            return key;
        }
        return switch (rule) {
            case REPLACE -> key;
            case FIRST -> null;
            case NUMBER, ORDERED -> numbered(key);
            case REFUSE ->
                    throw BadRecordException.finalAt(
                            place.get(),
                            "the key '%s' already exists"
                                    .formatted(Excerpt.of(KeyText.show(key, false))));
        };
    }

    private boolean isTaken(byte[] key) {
        boolean maybeInImport = seen.add(key);
        if (maybeInImport && ((isDryRun && !seen.isFull()) || isWaiting(key))) {
            inImport++;
            return true;
        }
        if (!maybeInImport && !maybeWasStored(key)) {
            return false;
        }
        boolean isStored = bucket != null && bucket.read(key, _ -> true) != null;
        if (isStored && maybeInImport) {
            inImport++;
        } else if (isStored) {
            inStore++;
        }
        return isStored;
    }

    private boolean isWaiting(byte[] key) {
        for (int i = waiting.size() - 1; i >= 0; i--) {
            if (Arrays.equals(waiting.get(i), key)) {
                return true;
            }
        }
        return false;
    }

    private boolean maybeWasStored(byte[] key) {
        return leastStored != null
                && greatestStored != null
                && Arrays.compareUnsigned(key, leastStored) >= 0
                && Arrays.compareUnsigned(key, greatestStored) <= 0;
    }

    private byte[] numbered(byte[] key) {
        String text = new String(key, StandardCharsets.ISO_8859_1);
        byte[] end = separator.getBytes(StandardCharsets.UTF_8);
        long inImportBefore = inImport;
        long inStoreBefore = inStore;
        byte[] next;
        long number = numbers.getOrDefault(text, 2L);
        do {
            byte[] digits = digits(number++).getBytes(StandardCharsets.US_ASCII);
            next = Arrays.copyOf(key, key.length + end.length + digits.length);
            System.arraycopy(end, 0, next, key.length, end.length);
            System.arraycopy(digits, 0, next, key.length + end.length, digits.length);
        } while (isTaken(next));
        numbers.put(text, number);
        isOrderLost |= rule == OnDuplicate.NUMBER && number > 10;
        inImport = inImportBefore;
        inStore = inStoreBefore;
        return next;
    }

    private String digits(long number) {
        String digits = Long.toString(number);
        int zeros = rule == OnDuplicate.ORDERED ? ORDERED_DIGITS - digits.length() : 0;
        return "0".repeat(Math.max(0, zeros)) + digits;
    }

    /** Returns the report on duplicate keys, or null if there were none. */
    @Nullable String report() {
        long count = inImport + inStore;
        if (isDryRun && seen.isFull()) {
            return "the heap is too small for a dry run to find all repeated keys; it found "
                    + Humanize.count(count);
        }
        if (count == 0 || rule == OnDuplicate.REFUSE) { // REFUSE has reported it as an error
            return null;
        }
        String what =
                switch (rule) {
                    case REPLACE -> "records replaced others with the same key";
                    case FIRST -> "records were skipped because their key already existed";
                    default -> "records got a number appended because their key already existed";
                };
        String stored =
                inStore == 0
                        ? ""
                        : ", %s of them from before this import".formatted(Humanize.count(inStore));
        String advice =
                isOrderLost
                        ? "10 sorts before 2, so they are not in file order; --on-duplicate ordered keeps the file order"
                        : "see --on-duplicate";
        return "%s %s%s; %s".formatted(Humanize.count(count), what, stored, advice);
    }
}
