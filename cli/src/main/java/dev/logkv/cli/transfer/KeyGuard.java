package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Entry;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.plan.OnDuplicate;
import dev.logkv.cli.plan.PlanOptions;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.rows.Rows;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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
    private final WriteOptions write;
    private final BucketText text;

    /**
     * Whether a record that omits components must have a new key, because a bulk load cannot read
     * its own writes.
     */
    private final boolean refusesPartial;

    /** The pending batch. */
    private final List<Entry> waiting;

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
     * @param waiting a live view of the entries that are accepted but not yet stored
     */
    KeyGuard(PlanOptions options, WriteOptions write, BucketText text, List<Entry> waiting) {
        this.write = write;
        this.text = text;
        this.waiting = waiting;
        rule = options.duplicateRule();
        separator = options.separator();
        refusesPartial = write.bulk && write.merges(rule) && text.hasRecords();
    }

    /**
     * Switches to a bucket. The pending batch must be stored first.
     *
     * @param next the bucket, or null if it does not exist in a dry run
     */
    void moveTo(@Nullable Bucket next) {
        bucket = write.loads() ? null : next; // a load overwrites without a lookup
        seen = new SeenKeys();
        numbers.clear();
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
    byte @Nullable [] keyFor(byte[] key, Rows<?> rows) throws BadRecordException {
        boolean maybeInImport = (refusesPartial || !write.loads()) && seen.add(key);
        if (maybeInImport && refusesPartial && text.wasPartial(key)) {
            throw BadRecordException.finalAt(
                    rows.place(),
                    "this record omits components, and its key may repeat an earlier one, which --bulk cannot merge; omit --bulk");
        }
        if (write.loads() || !isTaken(key, maybeInImport)) {
            return key;
        }
        return switch (rule) {
            case REPLACE -> key;
            case FIRST -> null;
            case NUMBER, ORDERED -> numbered(key);
            case REFUSE ->
                    throw BadRecordException.finalAt(
                            rows.place(),
                            "the key '%s' already exists"
                                    .formatted(Excerpt.of(KeyText.show(key, false))));
        };
    }

    private boolean isTaken(byte[] key, boolean maybeInImport) {
        // A dry run has not stored the earlier batches, so only their hashes reveal a duplicate.
        if (maybeInImport && ((write.isDryRun && !seen.isFull()) || isWaiting(key))) {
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
            if (Arrays.equals(waiting.get(i).key(), key)) {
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
        String original = new String(key, StandardCharsets.ISO_8859_1);
        byte[] end = separator.getBytes(StandardCharsets.UTF_8);
        long inImportBefore = inImport;
        long inStoreBefore = inStore;
        byte[] next;
        long number = numbers.getOrDefault(original, 2L);
        do {
            byte[] digits = digits(number++).getBytes(StandardCharsets.US_ASCII);
            next = Arrays.copyOf(key, key.length + end.length + digits.length);
            System.arraycopy(end, 0, next, key.length, end.length);
            System.arraycopy(digits, 0, next, key.length + end.length, digits.length);
        } while (isTaken(next, seen.add(next)));
        numbers.put(original, number);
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

    /** Prints a line on the duplicate keys, if there were any. */
    void report(Consumer<String> lines) {
        long count = inImport + inStore;
        if (write.isDryRun && seen.isFull()) {
            lines.accept(
                    "the heap is too small for a dry run to find all repeated keys; it found "
                            + Humanize.count(count));
            return;
        }
        if (count == 0 || rule == OnDuplicate.REFUSE) { // REFUSE has reported it as an error
            return;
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
        lines.accept("%s %s%s; %s".formatted(Humanize.count(count), what, stored, advice));
    }
}
