package dev.logkv.engine.compaction;

import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;

/**
 * Estimates the garbage in a table from its properties: the fraction that a rewrite would drop if
 * there were no older data below it.
 */
final class GarbageEstimate {

    private GarbageEstimate() {}

    /**
     * Returns the fraction of a table that is cut off, dead or expired, from 0 to 1, whether or not
     * a snapshot still needs it.
     */
    static double of(TableMeta table, long nowMillis) {
        TableProperties properties = table.properties();
        if (properties.entries() == 0) {
            return 1;
        }
        double cut = (double) table.cutEntries() / properties.entries();
        double dead =
                properties.dataBytes() == 0
                        ? 0
                        : (double) properties.deadBytes() / properties.dataBytes();
        double expired = expired(properties, nowMillis) * expiring(properties);
        return Math.min(1, cut + (1 - cut) * (dead + expired));
    }

    /**
     * Returns the fraction of a table that a rewrite would drop now. It is 0 if a rewrite would
     * gain nothing, which ensures that rewriting terminates. While a snapshot may need part of the
     * table, only the cut-off part counts, because the rest cannot be estimated without reading it.
     * Tombstones do not count if the table overlaps quarantined tables, whose entries they may
     * shadow.
     */
    static double removable(TableMeta table, Version version, PickerInput input) {
        TableProperties properties = table.properties();
        double cut = (double) table.cutEntries() / Math.max(1, properties.entries());
        if (properties.sequenceMax() > input.oldestSnapshot()) {
            return cut;
        }
        boolean deletes = properties.rangeDeletions() > 0 || properties.tombstones() > 0;
        boolean expired = isAnyExpired(properties, input.nowMillis());
        if (deletes && Picker.overlapsAny(Quarantine.runs(version), table)) {
            return expired
                    ? Math.max(cut, expired(properties, input.nowMillis()) * expiring(properties))
                    : cut;
        }
        return Math.max(of(table, input.nowMillis()), deletes || expired ? Double.MIN_VALUE : 0);
    }

    /** Returns whether all entries of a table have expired and it has no range tombstone. */
    static boolean isAllExpired(TableMeta table, long nowMillis) {
        TableProperties properties = table.properties();
        return properties.entries() > 0
                && properties.expiring() == properties.entries()
                && properties.rangeDeletions() == 0
                && isExpired(properties, nowMillis);
    }

    /**
     * Returns the next time at which either enough of a table has expired to justify a rewrite, or
     * all its expiring entries have expired. Returns {@link Picker#NEVER} if neither is in the
     * future.
     *
     * @param threshold the fraction of the table that justifies a rewrite
     */
    static long nextExpiryMillis(TableMeta table, double threshold, long nowMillis) {
        TableProperties properties = table.properties();
        if (properties.expiring() == 0) {
            return Picker.NEVER;
        }
        long min = properties.expiryMinMillis();
        long max = properties.expiryMaxMillis();
        double part = threshold / expiring(properties);
        long enough = part >= 1 ? max : min + (long) (part * (max - min)) + 1; // rounded up
        if (enough > nowMillis) {
            return enough;
        }
        return max > nowMillis ? max : Picker.NEVER;
    }

    private static double expiring(TableProperties properties) {
        return (double) properties.expiring() / properties.entries();
    }

    /**
     * Returns the estimated fraction of the expiring entries that have expired, from 0 to 1,
     * assuming uniformly distributed expiry times. A rewrite corrects a wrong estimate, because
     * afterwards the table's earliest expiry is in the future.
     */
    private static double expired(TableProperties properties, long nowMillis) {
        if (isExpired(properties, nowMillis)) {
            return 1;
        }
        if (!isAnyExpired(properties, nowMillis)) {
            return 0;
        }
        double span = properties.expiryMaxMillis() - properties.expiryMinMillis();
        return (nowMillis - properties.expiryMinMillis()) / span;
    }

    private static boolean isAnyExpired(TableProperties properties, long nowMillis) {
        return properties.expiring() > 0 && properties.expiryMinMillis() <= nowMillis;
    }

    private static boolean isExpired(TableProperties properties, long nowMillis) {
        return properties.expiring() > 0 && properties.expiryMaxMillis() <= nowMillis;
    }
}
