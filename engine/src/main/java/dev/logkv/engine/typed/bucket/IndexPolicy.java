package dev.logkv.engine.typed.bucket;

import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a stored index is kept, compared with the records, rebuilt or dropped. The
 * decision is a pure function. {@code BucketIndexes} carries it out for opens, builds and writes,
 * and {@code IndexTrust} for queries.
 *
 * <p>A stored index is correct if it has the declared definition, has seen every write to its
 * bucket, and was built from the values that the declared codecs decode. Its metadata row has one
 * field for each of these conditions: the definition, the store's token, and the fingerprint of the
 * codecs. A different definition proves that the index is wrong. A different token or fingerprint
 * only means that it may be wrong, so it is compared with the records, which is cheaper than a
 * rebuild.
 */
final class IndexPolicy {

    enum Action {
        /** Use the stored entries. An unfinished build continues at its saved position. */
        KEEP,
        /** Compare all entries with the records, and decide again with the result. */
        COMPARE,
        /** Discard the stored entries, if there are any, and build the index under a new id. */
        REBUILD,
        /** Delete the index before the next write, which cannot maintain an undeclared index. */
        DROP
    }

    /** What this process has learned about a stored index, in addition to its row. */
    enum Evidence {
        NONE,
        /** Code that no fingerprint covers may have changed, such as a record's constructor. */
        SUSPECT,
        /** This process has already built or accepted the index for the same declaration. */
        ACCEPTED,
        /** A comparison has found exactly the entries that the records require. */
        EQUAL,
        /** A comparison has found other entries than the records require. */
        DIFFERENT
    }

    private IndexPolicy() {}

    /**
     * Returns the action for one index.
     *
     * @param declared the program's declaration, or null if no handle has declared the index
     * @param stored the row of the stored index with that name, or null if there is none
     * @param token the store's current token
     */
    static Action decide(
            @Nullable IndexDeclaration declared,
            @Nullable IndexRow stored,
            long token,
            Evidence evidence) {
        if (declared == null) {
            return Action.DROP;
        }
        if (stored == null || !declared.matches(stored)) {
            return Action.REBUILD;
        }
        if (evidence == Evidence.EQUAL || evidence == Evidence.DIFFERENT) {
            assert stored.isBuilt() : declared + " was compared before it was built";
            return evidence == Evidence.EQUAL ? Action.KEEP : Action.REBUILD;
        }
        // Never trust the fingerprint in a migration's trial (dry run): it stays the same even if
        // the migration's function was changed since an earlier trial.
        boolean hasSameCodecs = declared.hasFingerprintOf(stored) && !declared.codecs().isTrial();
        boolean hasSameValues =
                evidence == Evidence.ACCEPTED || (evidence == Evidence.NONE && hasSameCodecs);
        boolean hasAllWrites = stored.hasToken(token);
        if (hasAllWrites && hasSameValues) {
            return Action.KEEP;
        }
        // Rebuild a deferred index that may have missed writes. A comparison would delay the open,
        // whereas the rebuild runs later.
        boolean isWorthComparing = hasAllWrites || !declared.index().isDeferred();
        return stored.isBuilt() && isWorthComparing ? Action.COMPARE : Action.REBUILD;
    }
}
