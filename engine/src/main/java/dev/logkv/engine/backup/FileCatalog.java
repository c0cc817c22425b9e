package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The catalog of an unencrypted directory: one file per backup, which is replaced under the
 * directory's lock.
 */
record FileCatalog(ObjectStore store) implements BackupCatalog {

    @Override
    public RepositoryListing read() throws IOException {
        List<Long> numbers = numbers();
        while (true) {
            var listing = new RepositoryListing.Builder();
            for (long number : numbers) {
                byte[] bytes =
                        store.storage()
                                .get(RepositoryFiles.backupName(number), 0, Integer.MAX_VALUE);
                try {
                    if (bytes != null) {
                        listing.add(BackupFormat.read(bytes, number));
                    }
                } catch (LogKVException.Corruption problem) {
                    listing.addDamaged(number, problem);
                }
            }
            List<Long> before = numbers;
            numbers = numbers();
            if (numbers.equals(before)) {
                return listing.build();
            }
        }
    }

    private List<Long> numbers() throws IOException {
        return store.names("").stream()
                .map(name -> RepositoryFiles.backupNumber(name).orElse(0))
                .filter(number -> number > 0)
                .toList();
    }

    @Override
    public void claim(Head.Claim claim) {
        if (!store.isLocal()) {
            throw new IllegalArgumentException(
                    store.storage().location()
                            + " is a copy of a backup directory, which can be restored but not extended; use another prefix");
        }
    }

    @Override
    public void put(StoredBackup backup) throws IOException {
        store.storage().put(backup.name(), store.seal(backup.name(), BackupFormat.toBytes(backup)));
    }

    @Override
    public void remove(List<Long> numbers) throws IOException {
        store.storage().delete(numbers.stream().map(RepositoryFiles::backupName).toList());
    }

    @Override
    public long generation() {
        return 0;
    }

    @Override
    public void endGeneration() {
        // The lock is held until the chunks are deleted.
    }

    @Override
    public Set<String> objects() {
        return Set.of();
    }

    @Override
    public void release() {
        // Unlocking the directory does that.
    }
}
