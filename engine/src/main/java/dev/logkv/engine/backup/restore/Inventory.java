package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException.Corruption;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.log.LogEnd;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The backups that one attempt at a restore chooses from, and the objects that it has found to be
 * missing or corrupt. Engine threads only.
 *
 * @param nowMillis the time of the attempt
 * @param lost the errors by object name, in the order of their discovery
 */
record Inventory(
        Repository repository,
        RepositoryListing contents,
        long nowMillis,
        Map<String, Corruption> lost) {
    /**
     * A plan that ends before a lost part of the log; {@code millis} is the time of its last write.
     */
    record Shorter(RestorePlan plan, long millis, Corruption loss) {}

    /** Returns the inventory of other backups, with the same losses. */
    Inventory of(RepositoryListing others) {
        return new Inventory(repository, others, nowMillis, lost);
    }

    /** Returns a copy in which nothing is known to be lost. */
    Inventory fresh() {
        return new Inventory(repository, contents, nowMillis, new LinkedHashMap<>());
    }

    /**
     * Returns the first plan with intact tables, cut off at the first missing or corrupt part of
     * its log. Returns null if no plan has both intact tables and such a part.
     */
    @Nullable Shorter shorter(List<RestorePlan> plans) throws IOException {
        for (RestorePlan plan : plans) {
            boolean hasTables = !hasLostAny(plan.base().files());
            for (int i = 0; hasTables && i < plan.log().size(); i++) {
                try (Arena arena = Arena.ofConfined()) {
                    IntactLog log = IntactLog.load(this, plan.backup(), plan.log().get(i), arena);
                    Corruption loss = log.loss();
                    if (loss != null) {
                        LogEnd end = log.endAt(plan.sequence());
                        return new Shorter(
                                plan.until(i, end.nextSequence() - 1), end.millis(), loss);
                    }
                }
            }
        }
        return null;
    }

    /** Returns whether no object of a plan is known to be lost. */
    boolean has(RestorePlan plan) {
        return !hasLostAny(plan.allFiles());
    }

    private boolean hasLostAny(List<StoredFile> files) {
        return !lost.isEmpty()
                && files.stream()
                        .flatMap(file -> file.objects().stream())
                        .anyMatch(lost::containsKey);
    }

    /** Names the options that restore a shorter plan. */
    String advice(Shorter shorter, int line) throws IOException {
        RepositoryListing all = repository.contents();
        boolean hasTime =
                (line != RestorePoint.ANY_LINE || !all.isDisputed())
                        && new TimeSearch(of(all).fresh(), shorter.millis).isKnown(line);
        String time =
                hasTime ? "--until %s, or ".formatted(Instant.ofEpochMilli(shorter.millis)) : "";
        return "the last point that can be restored is %s--sequence %s --line %s"
                .formatted(
                        time, shorter.plan.sequence(), all.timeline(shorter.plan.backup()).line());
    }
}
