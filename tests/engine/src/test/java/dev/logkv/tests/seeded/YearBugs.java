package dev.logkv.tests.seeded;

import java.util.List;

/** Seeded bugs that only show when features are combined; {@code OperatorYear} must find most. */
final class YearBugs {

    private YearBugs() {}

    static List<SeededBug> all() {
        return List.of(
                SeededBug.of(
                        "one corrupt block stops all compaction",
                        "store/background/CompactionTask.java",
                        "&& containment.contain(cause)) {",
                        "&& false) {",
                        "corruption"),
                bug(
                        "a wrong clock stamps all later batches",
                        "log/Log.java",
                        "segment.lastMillis() - nowMillis > CLOCK_STEP_MILLIS_MAX",
                        "false"),
                bug(
                        "a restore takes the newest timeline",
                        "backup/restore/TimeSearch.java",
                        "all.stream().filter(this::existed).toList()",
                        "List.of(all.getLast())"),
                bug(
                        "follow does not record idle time",
                        "backup/writer/LogTail.java",
                        "knownMillis != backup.madeMillis()",
                        "false"),
                bug(
                        "prune ignores a running restore",
                        "backup/repository/RepositoryPaths.java",
                        "directory.share();",
                        "directory.list();"),
                bug(
                        "a backup shares a corrupt file",
                        "backup/repository/ObjectStore.java",
                        "return !isLocal()",
                        "return true"),
                bug(
                        "a staging copy passes for production",
                        "backup/repository/Ownership.java",
                        "else if (isCopy)",
                        "else if (false)"),
                bug(
                        "forced backups push out scheduled ones",
                        "backup/writer/RetentionRule.java",
                        "!backup.isExtra",
                        "true"),
                bug(
                        "backups stop after a repair",
                        "store/admin/StoreRepair.java",
                        "StoreIds.repaired(inventory.storeId(), settings.storeId())",
                        "settings.storeId()"),
                bug(
                        "follow keeps reading a replaced file",
                        "backup/writer/LogTail.java",
                        "batches.refresh()",
                        "false"),
                SeededBug.of(
                        "a feed keeps reading a replaced file",
                        "store/feed/FeedReader.java",
                        "isInDoubt |= batches.refresh();",
                        "",
                        "feeds"),
                bug(
                        "a feed misses the last batch of a dead writer",
                        "store/feed/FeedReader.java",
                        "&& batches.syncAbandonedTail(directory, nowMillis)",
                        "&& false"),
                bug(
                        "a restore forgets named feeds",
                        "store/StoreFeeds.java",
                        "feeds.checkNew(name);",
                        ""),
                bug(
                        "two consumers share a name",
                        "store/StoreFeeds.java",
                        "Mode.EXCLUSIVE",
                        "Mode.SHARED"),
                SeededBug.of(
                        "an idle feed is lost",
                        "log/retention/LogGap.java",
                        "header.firstSequence() > wanted.nextSequence()",
                        "!continues(header, wanted)",
                        "feeds#1"));
    }

    private static SeededBug bug(String name, String source, String correct, String wrong) {
        return SeededBug.of(name, source, correct, wrong, "year 1", "year 2", "year 3");
    }
}
