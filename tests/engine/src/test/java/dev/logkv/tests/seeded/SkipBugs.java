package dev.logkv.tests.seeded;

import java.util.List;

/** Bugs in how scans skip dead entries, most of which the delete-heavy workloads must find. */
final class SkipBugs {

    private static final String MODEL = "delete-heavy model";
    private static final String TRANSACTIONS = "delete-heavy transactions";
    private static final String CURSORS = "cursors";
    private static final String CRASH = "crash queue drained and refilled";

    private SkipBugs() {}

    static List<SeededBug> all() {
        return List.of(
                SeededBug.of(
                        "a scan skips entries that are newer than the hint",
                        "store/read/LiveEntries.java",
                        "merge.skip(gap.end(reversed), gap.sequence, firstHidden)",
                        "merge.skip(gap.end(reversed), Long.MAX_VALUE, firstHidden)",
                        CRASH),
                SeededBug.of(
                        "a hint is used before its expiry time",
                        "store/read/GapTracker.java",
                        "gap != null && gap.expiryMillis <= nowMillis",
                        "gap != null",
                        MODEL),
                SeededBug.of(
                        "a wider hint forgets the expiry time of one that it replaces",
                        "store/read/GapTracker.java",
                        "reliesOn(gap.expiryMillis);",
                        "",
                        MODEL),
                SeededBug.of(
                        "entries whose sequence numbers were zeroed count as older than a hint",
                        "store/read/TableRun.java",
                        "Math.max(properties.sequenceMax(), zeroed)",
                        "properties.sequenceMax()",
                        MODEL),
                SeededBug.of(
                        "a tombstone is skipped without what it shadows",
                        "base/entry/MergingCursor.java",
                        "reached = BucketKey.boundBefore(source.operation, reversed);",
                        "",
                        "range compaction"),
                SeededBug.of(
                        "a snapshot uses hints that are newer than itself",
                        "store/read/ReadPath.java",
                        "fork == null ? state.view().hints : fork",
                        "state.view().hints",
                        CRASH),
                SeededBug.of(
                        "a hint is derived from a transaction's own deletions",
                        "store/read/LiveEntries.java",
                        """
                        gaps.endBefore(current);
                        hidden.passed(current, 1);\
                        """,
                        """
                        gaps.passed(current, 1);
                        hidden.passed(current, 1);\
                        """,
                        TRANSACTIONS),
                SeededBug.of(
                        "the keys that a transaction's scan skips cause no conflict",
                        "store/TransactionScan.java",
                        "reads.add(range.first(), new BucketKey(range.bucket(), last).successor());",
                        """
                        reads.add(new BucketKey(range.bucket(), last),
                        new BucketKey(range.bucket(), last).successor());\
                        """,
                        TRANSACTIONS),
                SeededBug.of(
                        "a hint covers the keys that a seek jumps over",
                        "store/read/LiveEntries.java",
                        "gaps.jumpedTo(bound);",
                        "gaps.jumpedTo(BucketKey.boundBefore(current, !reversed));",
                        CURSORS),
                SeededBug.of(
                        "the keys that a cursor saw before a seek cause no conflict",
                        "store/TransactionScan.java",
                        "addReadsTo(transaction.reads());",
                        "",
                        "transactions"),
                SeededBug.of(
                        "a reversed seek steps as if it were a forward one",
                        "base/entry/MergingCursor.java",
                        "(Long.compareUnsigned(source.prefix, prefix) < 0) != reversed",
                        "Long.compareUnsigned(source.prefix, prefix) < 0",
                        CURSORS),
                SeededBug.of(
                        "the rest of a split hint takes the newer sequence number",
                        "store/read/Gaps.java",
                        ".withPart(old, gap.to, old.to)",
                        ".withPart(gap, gap.to, old.to)",
                        MODEL),
                SeededBug.of(
                        "eviction widens the hints that it keeps",
                        "store/read/Gaps.java",
                        "kept.withPart(gap, gap.from, gap.to)",
                        "kept.withPart(gap, gap.from, gap.to.successor())",
                        MODEL),
                SeededBug.of(
                        "an inner node of a memtable does not know its newest entry",
                        "memtable/TreeUpdate.java",
                        "newest = Math.max(newest, replacement[0].newest);",
                        "newest = node.newest;",
                        MODEL),
                SeededBug.of(
                        "the version index shows a snapshot the first write after it",
                        "memtable/VersionIndex.java",
                        "(found < 0 ? ~found : found) - 1",
                        "found < 0 ? ~found - 1 : found",
                        MODEL),
                SeededBug.of(
                        "the lookup of a key with many versions ignores the snapshot",
                        "store/read/LiveEntries.java",
                        "key.bucket(), key.key(), visible)",
                        "key.bucket(), key.key(), Long.MAX_VALUE)",
                        MODEL),
                SeededBug.of(
                        "merging groups of range deletions loses the older group",
                        "base/entry/RangeDeletionLog.java",
                        "members.addAll(older.sorted().all());",
                        "",
                        MODEL),
                SeededBug.of(
                        "a hint inside a skipped one forgets that one's expiry time",
                        "store/read/GapTracker.java",
                        "skippedEntries = 0;",
                        "skippedEntries = 0; expiryMillis = Long.MIN_VALUE;",
                        MODEL));
    }
}
