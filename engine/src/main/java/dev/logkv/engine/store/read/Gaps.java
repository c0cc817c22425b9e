package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.PersistentMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable set of skip hints: disjoint key ranges ({@link Gap}s) that have no live key. */
public final class Gaps {

    public static final Gaps NONE = new Gaps(new PersistentMap<>(), 0);

    private final PersistentMap<Gap> byFrom;
    private final long bytes;

    private Gaps(PersistentMap<Gap> byFrom, long bytes) {
        this.byFrom = byFrom;
        this.bytes = bytes;
    }

    public boolean isEmpty() {
        return byFrom.isEmpty();
    }

    /** Returns the approximate heap usage, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns the first gap that a scan from a bound is in or will reach, or null. */
    @Nullable Gap firstFrom(BucketKey bound, boolean reversed) {
        Gap before = valueOf(byFrom.floor(bound, !reversed));
        return reversed || (before != null && before.to.compareTo(bound) > 0)
                ? before
                : valueOf(byFrom.ceiling(bound, false));
    }

    /** Adds a gap. Where it overlaps others, the one with the greater sequence number stays. */
    public Gaps with(Gap gap) {
        if (gap.from.compareTo(gap.to) >= 0) {
            return this;
        }
        Gaps result = this;
        BucketKey from = gap.from;
        Gap old = firstFrom(gap.from, false);
        while (old != null && old.from.compareTo(gap.to) < 0) {
            if (old.sequence > gap.sequence) {
                result = result.withPart(gap, from, old.from);
                from = old.to;
            } else {
                result =
                        result.without(old)
                                .withPart(old, old.from, gap.from)
                                .withPart(old, gap.to, old.to);
            }
            old = valueOf(byFrom.ceiling(old.from, false));
        }
        return result.withPart(gap, from, gap.to);
    }

    /** Returns the most useful gaps that fit into half of the present size. */
    Gaps halved() {
        // Copy the credits, because concurrent scans may change them during the sort.
        record Ranked(Gap gap, long credit) {}
        List<Ranked> ranked = new ArrayList<>();
        for (PersistentMap.Node<Gap> entry : byFrom.entries()) {
            ranked.add(new Ranked(entry.value(), entry.value().credit));
        }
        ranked.sort(Comparator.comparingLong(Ranked::credit).reversed());
        Gaps kept = NONE;
        for (Ranked candidate : ranked) {
            Gap gap = candidate.gap();
            if (kept.bytes + gap.bytes() <= bytes / 2) {
                gap.credit = candidate.credit() / 2;
                kept = kept.withPart(gap, gap.from, gap.to);
            }
        }
        return kept;
    }

    /** Adds a part of a gap, unless it is empty. It must overlap no other gap. */
    private Gaps withPart(Gap gap, BucketKey from, BucketKey to) {
        if (from.compareTo(to) >= 0) {
            return this;
        }
        Gap part = gap.part(from, to);
        return new Gaps(byFrom.with(from, part), bytes + part.bytes());
    }

    private Gaps without(Gap gap) {
        return new Gaps(byFrom.without(gap.from), bytes - gap.bytes());
    }

    private static @Nullable Gap valueOf(PersistentMap.@Nullable Node<Gap> entry) {
        return entry == null ? null : entry.value();
    }
}
