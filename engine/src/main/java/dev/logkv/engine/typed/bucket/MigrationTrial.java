package dev.logkv.engine.typed.bucket;

import dev.logkv.Entry;
import dev.logkv.Transaction;
import dev.logkv.engine.typed.bucket.Conversion.Link;
import dev.logkv.engine.typed.codec.Resolution;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The dry run of a migration, which converts every record but stores nothing. It runs the same
 * transactions as the real rewrite, and aborts each one, so a function that the rewrite would
 * refuse fails here first. Not thread-safe.
 *
 * <p>The trial also refuses a migration function whose results change from call to call. A function
 * that drops the duplicates it has seen, for example, would drop every record in the rewrite. Each
 * record is therefore converted twice in a row, and the first record once more at the end.
 */
final class MigrationTrial<K> implements Steps.Work {

    private final StoredBucket bucket;
    private final MigrationPlan<K, ?> plan;
    private final Conversion<K> conversion;

    /** For each migration, a check that converts its first record again at the end of the trial. */
    private final Map<MigrationStep, Runnable> finalChecks = new LinkedHashMap<>();

    private boolean isFirst = true;

    MigrationTrial(StoredBucket bucket, MigrationPlan<K, ?> plan, Conversion<K> conversion) {
        this.bucket = bucket;
        this.plan = plan;
        this.conversion = conversion;
    }

    @Override
    public long visit(Transaction transaction, Entry record) {
        byte[] key = record.key();
        byte[] value = record.value();
        for (Link<K> link : conversion.links) {
            value = convertTwice(link, key, value);
            if (value == null) {
                isFirst = false;
                return 0;
            }
        }
        try {
            plan.current.checkKey(key);
            plan.current.decode(value, new Resolution());
            transaction.put(bucket.writable(), key, value);
        } catch (RuntimeException e) {
            throw plan.current.refusal("migrate", key, isFirst, " to the bucket's codecs", e);
        }
        isFirst = false;
        return value.length;
    }

    @Override
    public void save(Transaction transaction, byte @Nullable [] next) {
        if (next == null) {
            finalChecks.values().forEach(Runnable::run);
        }
        transaction.close();
    }

    private byte @Nullable [] convertTwice(Link<K> link, byte[] key, byte[] stored) {
        byte[] result = convert(link, key, stored);
        Runnable check = () -> checkSame(link, key, result, convert(link, key, stored));
        check.run();
        finalChecks.putIfAbsent(link.migration(), check);
        return result;
    }

    private byte @Nullable [] convert(Link<K> link, byte[] key, byte[] stored) {
        try {
            return link.convert(key, stored);
        } catch (RuntimeException e) {
            throw plan.current.refusal(
                    "migrate", key, isFirst, " with migration " + link.migration().number(), e);
        }
    }

    private void checkSame(
            Link<K> link, byte[] key, byte @Nullable [] one, byte @Nullable [] other) {
        // If the bytes differ, compare the decoded values: an encrypting codec may encode equal
        // values differently.
        if (Arrays.equals(one, other)
                || (one != null
                        && other != null
                        && (link.migration().hasVaryingResults()
                                || Objects.deepEquals(
                                        link.to().decode(key, one),
                                        link.to().decode(key, other))))) {
            return;
        }
        throw new IllegalArgumentException(
                "migration %s of bucket '%s' has returned two different results for the record %s. Its function is called several times for each record, so it must keep no state%s"
                        .formatted(
                                link.migration().number(),
                                bucket.name(),
                                plan.current.show(key),
                                one == null || other == null
                                        ? ""
                                        : ". If it uses random values or the time, declare it withVaryingResults()"));
    }
}
