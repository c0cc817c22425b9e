package dev.logkv.engine.backup.restore;

import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.FileRequirement;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Verifies a backup repository by reading each file that its backups need once. It modifies
 * nothing. Engine threads only.
 */
public final class RepositoryCheck {

    private RepositoryCheck() {}

    public static Backup.Verified run(
            Repository repository, long nowMillis, ProgressListener listener) throws IOException {
        RepositoryListing contents = repository.contents();
        if (contents.isEmpty()) {
            throw new IllegalArgumentException(
                    "there are no backups in %s: none was completed"
                            .formatted(repository.objects().storage().location()));
        }
        SortedMap<String, FileRequirement> needs = FileRequirement.ofAll(contents.backups());
        long bytes = needs.values().stream().mapToLong(FileRequirement::bytes).sum();
        ProgressCounter progress = new ProgressCounter(listener, bytes);
        Map<String, LogKVException.Corruption> damage =
                damage(needs, needs.keySet(), repository.objects(), progress);
        RepositoryListing present = repository.reload();
        SortedMap<String, FileRequirement> presentNeeds = FileRequirement.ofAll(present.backups());
        if (!damage.isEmpty()) { // recheck: a file may have been pruned meanwhile
            damage = damage(presentNeeds, damage.keySet(), repository.objects(), progress);
        }
        var inventory = new Inventory(repository, present, nowMillis, damage);
        advise(inventory);
        List<Backup.Problem> problems = new ArrayList<>(Reports.damaged(present));
        damage.forEach((name, problem) ->
                problems.add(
                        Reports.problem(
                                problem, requireNonNull(presentNeeds.get(name)).backups())));
        List<Long> sound =
                present.backups().stream()
                        .filter(backup -> contents.has(backup.number()))
                        .filter(backup ->
                                RestorePlan.toEndOf(backup, present).stream()
                                        .anyMatch(inventory::has))
                        .map(StoredBackup::number)
                        .toList();
        return new Backup.Verified(
                needs.size() + contents.backups().size(), bytes, problems, sound);
    }

    /**
     * Checks those of the named files that are needed, and returns their corruption by file name.
     */
    private static SortedMap<String, LogKVException.Corruption> damage(
            SortedMap<String, FileRequirement> needs,
            Set<String> names,
            ObjectStore objects,
            ProgressCounter progress)
            throws IOException {
        SortedMap<String, LogKVException.Corruption> damage = new TreeMap<>();
        try (Job job = new Job(objects, progress)) {
            for (String name : names) {
                FileRequirement need = needs.get(name);
                if (need != null) {
                    job.submit(
                            () -> need.check(objects, name),
                            problem -> {
                                problem.ifPresent(found -> damage.put(name, found));
                                progress.add(need.bytes());
                            });
                }
            }
            job.finish();
        }
        return damage;
    }

    /** Adds the last point that can be restored to the loss that ends the newest backup early. */
    private static void advise(Inventory inventory) throws IOException {
        RepositoryListing contents = inventory.contents();
        List<RestorePlan> plans =
                contents.current()
                        .map(last -> RestorePlan.toEndOf(last, contents))
                        .orElse(List.of());
        Inventory.Shorter shorter =
                plans.stream().anyMatch(inventory::has) ? null : inventory.shorter(plans);
        if (shorter != null) {
            String advice = "; " + inventory.advice(shorter, RestorePoint.ANY_LINE);
            inventory
                    .lost()
                    .computeIfPresent(
                            shorter.loss().file(), (_, loss) -> Reports.advised(loss, advice));
        }
    }
}
