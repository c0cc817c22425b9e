package dev.logkv.engine.compaction;

import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;

/** Estimates how much of a table would be dropped if it were rewritten with nothing below it. */
final class Waste {

    private Waste() {}

    /**
     * Returns the fraction of a table that is dead or hidden, 0 to 1, whether or not a snapshot
     * still needs it.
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
     * Returns the fraction of a table that would be dropped if it were rewritten now. It is 0 if
     * the rewritten table would be no better, so that rewriting comes to an end. As long as a
     * snapshot may need some of the table, only what was cut off counts: how much else could go is
     * not known without reading. Deletions do not count above quarantined tables, which may need
     * them.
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

    /** Returns whether everything in a table has expired, and no range deletion is in it. */
    static boolean isAllExpired(TableMeta table, long nowMillis) {
        TableProperties properties = table.properties();
        return properties.entries() > 0
                && properties.expiring() == properties.entries()
                && properties.rangeDeletions() == 0
                && isExpired(properties, nowMillis);
    }

    /**
     * Returns when enough of a table will have expired to make it worth rewriting, or everything
     * that can expire, whichever comes next; {@link Picker#NEVER} if both are over.
     *
     * @param threshold the fraction of the table that is enough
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
     * Returns about which fraction has expired of the entries that can, 0 to 1. It assumes that
     * they expire at equal intervals. If that is wrong, rewriting the table corrects it, because
     * afterwards its first entry to expire lies in the future.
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
