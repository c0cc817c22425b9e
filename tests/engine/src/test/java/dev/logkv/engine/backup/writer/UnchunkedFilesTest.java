package dev.logkv.engine.backup.writer;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.engine.backup.format.BackupFormat;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.PackedChunks;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.DirectoryStorage;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.tests.backup.BackupSite;
import dev.logkv.tests.corruption.DamagedStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests new backups beside those of format version 2. */
class UnchunkedFilesTest {
    private final BackupSite site = new BackupSite();
    private final Map<String, byte[]> files = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({".table, false", ".table, true", ".log, false", ".log, true"})
    void backup_sharesNoCorruptOrMissingFile(String kind, boolean isMissing) throws IOException {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.compact();
            site.put(store, "in the log");
        }
        site.create(STORE);
        change(this::toVersion2);
        String name =
                files.keySet().stream()
                        .filter(each -> each.endsWith(kind))
                        .findFirst()
                        .orElseThrow();
        byte[] corrupt = files.get(name);
        corrupt[corrupt.length - 1] ^= 1;
        change(
                isMissing
                        ? storage -> storage.delete(List.of(name))
                        : storage -> storage.put(name, corrupt));
        site.put(STORE, "later");

        long number = site.create(STORE);

        assertThat(site.backups.verify(NONE).sound()).containsExactly(number);
        site.backups.prune(1);
        assertThat(site.backups.verify(NONE).problems()).isEmpty();
        assertThat(site.newestText()).isEqualTo("later");
    }

    @Test
    void backup_intoADirectoryWithAFilePerBackup_givesItAHead() throws IOException {
        site.put(STORE, "old");
        site.create(STORE);
        change(this::toVersion2);
        assertThat(site.newestText()).isEqualTo("old");

        site.put(STORE, "new");
        site.create(STORE);

        assertThat(DamagedStore.filesOf(site.fs, BACKUPS).keySet())
                .anyMatch(Head::isName)
                .doesNotContain(RepositoryFiles.backupName(1));
        assertThat(site.backups.verify(NONE).sound()).containsExactly(1L, 2L);
        assertThat(site.newestText()).isEqualTo("new");
    }

    private interface Change {
        void apply(DirectoryStorage storage) throws IOException;
    }

    private void change(Change change) throws IOException {
        try (Directory directory = site.fs.openDirectory(BACKUPS)) {
            change.apply(new DirectoryStorage(directory));
        }
    }

    private void toVersion2(DirectoryStorage storage) throws IOException {
        Map<String, byte[]> objects = DamagedStore.filesOf(site.fs, BACKUPS);
        String chunk =
                objects.keySet().stream()
                        .filter(RepositoryFiles::isBackupChunk)
                        .findFirst()
                        .orElseThrow();
        StoredBackup backup = BackupFormat.read(objects.get(chunk), 1);
        storage.delete(
                objects.keySet().stream()
                        .filter(name -> name.equals(chunk) || Head.isName(name))
                        .toList());
        for (StoredFile file : backup.references().toList()) {
            String name = file.objects().getFirst();
            byte[] content = PackedChunks.unpack(name, objects.get(name));
            files.put(file.name(), content);
            storage.put(file.name(), content);
            storage.delete(file.objects());
        }
        List<StoredPart> parts =
                backup.parts().stream().map(UnchunkedFilesTest::unchunked).toList();
        List<StoredFile> tables =
                backup.files().stream().map(UnchunkedFilesTest::unchunked).toList();
        storage.put(
                backup.name(),
                BackupFormat.toBytes(
                        backup.withFiles(tables, backup.version().runs())
                                .with(parts, backup.madeMillis(), backup.feeds())));
    }

    private static StoredFile unchunked(StoredFile file) {
        return new StoredFile(file.name(), file.bytes(), file.checksum());
    }

    private static StoredPart unchunked(StoredPart part) {
        return new StoredPart(
                unchunked(part.file()),
                part.begin(),
                part.createdMillis(),
                part.lastChecksum(),
                part.nextSequence(),
                part.lastMillis());
    }
}
