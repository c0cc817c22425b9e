package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Verifies files in a repository against the lengths and checksums that the backups record. Engine
 * threads only.
 */
final class FileCheck {

    private final Directory repository;
    private final FileCopier copier;

    FileCheck(Directory repository, FileCopier copier) {
        this.repository = repository;
        this.copier = copier;
    }

    /**
     * Verifies the files of each plan in turn, and returns the first plan whose files are all
     * intact.
     *
     * @throws LogKVException.Corruption if there is none
     */
    RestorePlan soundOf(List<RestorePlan> plans) throws IOException {
        Map<StoredFile, Optional<LogKVException.Corruption>> checked = new LinkedHashMap<>();
        for (RestorePlan plan : plans) {
            if (isSound(plan, checked)) {
                return plan;
            }
        }
        throw refusal(
                checked.values().stream().flatMap(Optional::stream).findFirst().orElseThrow());
    }

    /** Reads a file that a restore needs, and throws if it is corrupt or missing. */
    void require(StoredFile file) throws IOException {
        LogKVException.Corruption problem = problemOf(file.name(), FileRequirement.of(file));
        if (problem != null) {
            throw refusal(problem);
        }
    }

    private static LogKVException.Corruption refusal(LogKVException.Corruption problem) {
        return new LogKVException.Corruption(
                problem.file(),
                problem.offset(),
                problem.problem()
                        + ". Nothing was restored; verify the backups to see which ones"
                        + " are intact");
    }

    private boolean isSound(
            RestorePlan plan, Map<StoredFile, Optional<LogKVException.Corruption>> checked)
            throws IOException {
        for (StoredFile file : plan.allFiles()) {
            if (!checked.containsKey(file)) {
                copier.expect(file.bytes());
                checked.put(
                        file,
                        Optional.ofNullable(problemOf(file.name(), FileRequirement.of(file))));
            }
            if (checked.get(file).isPresent()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the corruption in a file, or null if it is intact. */
    LogKVException.@Nullable Corruption problemOf(String name, FileRequirement need)
            throws IOException {
        try (StoreFile file = repository.openIfPresent(name)) {
            if (file == null) {
                copier.skip(need.bytes());
                return new LogKVException.Corruption(name, 0, "the file is missing");
            }
            long size = file.size();
            if (size < need.bytes()) {
                copier.skip(need.bytes());
                return new LogKVException.Corruption(
                        name,
                        size,
                        String.format(
                                Locale.ROOT,
                                "the file has %,d bytes, expected %,d",
                                size,
                                need.bytes()));
            }
            return problemOf(file, need);
        }
    }

    private LogKVException.@Nullable Corruption problemOf(StoreFile file, FileRequirement need) {
        CRC32C checksum = new CRC32C();
        long at = 0;
        for (Map.Entry<Long, Integer> expected : need.checksums().entrySet()) {
            try {
                copier.read(file, at, expected.getKey(), checksum);
            } catch (IOException e) {
                return new LogKVException.Corruption(
                        file.name(), at, "it cannot be read: " + e.getMessage());
            }
            if ((int) checksum.getValue() != expected.getValue()) {
                return new LogKVException.Corruption(
                        file.name(),
                        at,
                        "checksum mismatch in the bytes up to offset " + expected.getKey());
            }
            at = expected.getKey();
        }
        return null;
    }
}
