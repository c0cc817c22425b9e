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
import dev.logkv.cli.transfer.SeenKeys.Match;
import dev.logkv.engine.tool.StoredCodecs;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects duplicate keys during one import, and applies the {@link OnDuplicate} rule to them. Not
 * thread-safe.
 */
final class KeyGuard implements AutoCloseable {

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

    /** Whether different records with one key stop the import, because no rule was given. */
    private final boolean refusesDifferent;

    /** Whether each value is a whole record as a JSON object. */
    private final boolean hasObjects;

    private @Nullable Bucket bucket;
    private SeenKeys seen;

    /** The next suffix for each duplicated key. */
    private final Map<String, Long> numbers = new HashMap<>();

    private byte @Nullable [] leastStored;
    private byte @Nullable [] greatestStored;
    private long inImport;
    private long inStore;
    private boolean isOrderLost;

    KeyGuard(PlanOptions options, WriteOptions write, BucketText text) {
        this.write = write;
        this.text = text;
        rule = options.duplicateRule();
        separator = options.separator();
        refusesDifferent = !options.hasDuplicateRule();
        refusesPartial = write.bulk && write.merges(rule) && text.hasRecords();
        hasObjects = !options.keyColumns().isEmpty() && !text.isTyped();
        seen = new SeenKeys(hasObjects);
    }

    /**
     * Switches to a bucket. The pending batch must be stored first.
     *
     * @param next the bucket, or null if it does not exist in a dry run
     */
    void moveTo(@Nullable Bucket next) {
        bucket = write.loads() ? null : next; // a load overwrites without a lookup
        seen.close();
        seen = new SeenKeys(hasObjects);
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
    byte @Nullable [] keyFor(Entry entry, Rows<?> rows) throws BadRecordException {
        byte[] key = entry.key();
        boolean isTracked = refusesDifferent || refusesPartial || !write.loads();
        Match match = isTracked ? seen.add(entry) : Match.NEW;
        boolean mayDiffer = refusesDifferent ? match == Match.DIFFERENT : match != Match.NEW;
        if (mayDiffer && refusesPartial && text.wasPartial(key)) {
            throw BadRecordException.finalAt(
                    rows.place(),
                    "this record omits components, and its key repeats an earlier one, which --bulk cannot merge; omit --bulk");
        }
        if (match == Match.DIFFERENT && refusesDifferent && !rows.isLog()) {
            throw BadRecordException.finalAt(
                    rows.place(),
                    "an earlier, different record has the key '%s' too. Make the key unique with more --key columns, keep both with --on-duplicate ordered, or let the last one win with --on-duplicate replace"
                            .formatted(show(key)));
        }
        if (write.loads() || !isTaken(key, match)) {
            return key;
        }
        return switch (rule) {
            case REPLACE -> key;
            case FIRST -> null;
            case NUMBER, ORDERED -> numbered(entry);
            case REFUSE ->
                    throw BadRecordException.finalAt(
                            rows.place(), "the key '%s' already exists".formatted(show(key)));
        };
    }

    private String show(byte[] key) {
        StoredCodecs codecs = text.isTyped() ? text.codecs() : null;
        return Excerpt.of(
                codecs != null && !codecs.keys().kind().equals("bytes") && codecs.keys().reads(key)
                        ? String.valueOf(codecs.keys().decode(key))
                        : KeyText.show(key, false));
    }

    private boolean isTaken(byte[] key, Match match) {
        if (match != Match.NEW) {
            inImport++;
            return true;
        }
        boolean isStored =
                maybeWasStored(key) && bucket != null && bucket.read(key, _ -> true) != null;
        inStore += isStored ? 1 : 0;
        return isStored;
    }

    private boolean maybeWasStored(byte[] key) {
        return leastStored != null
                && greatestStored != null
                && Arrays.compareUnsigned(key, leastStored) >= 0
                && Arrays.compareUnsigned(key, greatestStored) <= 0;
    }

    private byte[] numbered(Entry entry) {
        byte[] key = entry.key();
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
        } while (isTaken(next, seen.add(new Entry(next, entry.value(), entry.expiry()))));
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

    @Override
    public void close() {
        seen.close();
    }
}
