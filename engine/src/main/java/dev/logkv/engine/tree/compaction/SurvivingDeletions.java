package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.JoinedRanges;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the range tombstones to write for an output key range: in each snapshot stripe, those
 * that newer range tombstones of the same stripe do not fully cover.
 */
final class SurvivingDeletions {

    private SurvivingDeletions() {}

    static List<RangeDeletion> of(
            List<RangeDeletion> deletions,
            Stripes stripes,
            boolean nothingBelow,
            @Nullable BucketKey from,
            @Nullable BucketKey to) {
        List<RangeDeletion> newestFirst = new ArrayList<>();
        for (RangeDeletion deletion : deletions) {
            // With no data below, range tombstones of the oldest stripe are obsolete.
            if (!(nothingBelow && stripes.of(deletion.sequence()) == 0)) {
                clip(deletion, from, to, newestFirst);
            }
        }
        newestFirst.sort(Comparator.comparingLong(RangeDeletion::sequence).reversed());
        List<RangeDeletion> surviving = new ArrayList<>();
        JoinedRanges deleted = new JoinedRanges();
        int stripeOfDeleted = stripes.count();
        for (RangeDeletion deletion : newestFirst) {
            int stripe = stripes.of(deletion.sequence());
            if (stripe != stripeOfDeleted) {
                deleted.clear();
                stripeOfDeleted = stripe;
            }
            if (stripe == stripes.count() || !deleted.containsAll(deletion.from(), deletion.to())) {
                surviving.add(deletion);
                deleted.add(deletion.from(), deletion.to());
            }
        }
        return surviving;
    }

    private static void clip(
            RangeDeletion deletion,
            @Nullable BucketKey from,
            @Nullable BucketKey to,
            List<RangeDeletion> target) {
        BucketKey clippedFrom =
                from != null && from.compareTo(deletion.from()) > 0 ? from : deletion.from();
        BucketKey clippedTo = to != null && to.compareTo(deletion.to()) < 0 ? to : deletion.to();
        if (clippedFrom.compareTo(clippedTo) < 0) {
            target.add(new RangeDeletion(clippedFrom, clippedTo, deletion.sequence()));
        }
    }
}
