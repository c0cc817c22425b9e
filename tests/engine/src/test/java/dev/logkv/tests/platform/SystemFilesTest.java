package dev.logkv.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.build.Litter;
import dev.logkv.engine.base.fs.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that what the system puts into directories is neither in the way nor deleted. */
@Tag("slow")
@Tag("portable")
class SystemFilesTest {
    private static final byte[] KEY = {1};

    @TempDir Path temp;

    private final List<Path> litter = new ArrayList<>();

    @AfterEach
    void assertLitterRemains() {
        assertThat(litter).allMatch(Files::exists);
    }

    @Test
    void store_isCreatedAndVerified_withoutRemarks() throws IOException {
        Path store = littered("store");
        fill(store);
        littered("store");

        assertHasKey(store);
        assertThat(LogKV.verify(store).notes()).isEmpty();
    }

    @Test
    void checkpointAndRepair_takeTheTargetAsEmpty() throws IOException {
        Path store = fill(temp.resolve("store"));
        littered("store");

        try (LogKV db = LogKV.open(store)) {
            db.checkpoint(littered("checkpoint"));
        }
        LogKV.repair(store, littered("repaired"));

        assertHasKey(temp.resolve("checkpoint"));
        assertHasKey(temp.resolve("repaired"));
    }

    @Test
    void repairInPlace_reusesTheDirectoryOfAnInterruptedOne() throws IOException {
        Path store = fill(temp.resolve("store"));
        Litter.scatter(temp.resolve("store.repairing"));

        LogKV.repairInPlace(store, ProgressListener.NONE);

        assertHasKey(store);
    }

    @Test
    void backup_isCreatedPrunedAndRestored() throws IOException {
        Path store = fill(temp.resolve("store"));
        Backup backup = Backup.in(littered("backups"));
        assertThat(backup.isEmpty()).isTrue();
        backup.create(store);
        littered("backups");
        littered("store");

        backup.create(fill(store));
        backup.prune(1);
        backup.restore(littered("restored"));

        assertThat(backup.verify().problems()).isEmpty();
        assertThat(backup.restoreIfEmpty(littered("volume"))).isPresent();
        assertHasKey(temp.resolve("restored"));
    }

    @Test
    void deleteDirectory_leavesOneThatHasSuchFiles() throws IOException {
        new DiskFileSystem().deleteDirectory(littered("loaded"));

        assertThat(temp.resolve("loaded")).isDirectory();
    }

    @Test
    void target_withAHiddenFileOfTheUser_isNotEmpty() throws IOException {
        Path store = fill(temp.resolve("store"));
        Path home = littered("home");
        litter.add(Files.createFile(home.resolve(".profile")));

        assertThatThrownBy(() -> LogKV.repair(store, home)).hasMessageContaining("is not empty");
    }

    private Path littered(String name) throws IOException {
        litter.addAll(Litter.scatter(temp.resolve(name)));
        return temp.resolve(name);
    }

    private static Path fill(Path store) {
        try (LogKV db = LogKV.open(store)) {
            db.put(KEY, KEY);
            db.flush();
        }
        return store;
    }

    private static void assertHasKey(Path store) {
        try (LogKV db = LogKV.open(store)) {
            assertThat(db.get(KEY)).isEqualTo(KEY);
        }
    }
}
