package dev.logkv.tests.corruption;

import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.tests.backup.BackupSite;
import dev.logkv.tests.feed.FeedWords;
import dev.logkv.tests.support.LoggedMessages;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how backups and change feeds handle corruption in a flushed log segment that the store
 * retains only for them.
 */
class KeptLogCorruptionTest {

    private static final String CORRUPT = SegmentFiles.name(2);

    private final BackupSite site = new BackupSite();

    @BeforeEach
    void corruptAKeptSegment() throws IOException {
        site.put(STORE, "first");
        site.backups.keepLog(STORE, 1 << 30);
        site.create(STORE);
        try (LogKV store = site.open(STORE)) {
            store.changes("f", FeedStart.now()).close();
            for (int i = 0; i < 40; i++) {
                store.put(KEY, new byte[400]);
            }
            store.flush();
            site.put(store, "last");
        }
        try (Directory directory = site.fs.openDirectory(STORE);
                StoreFile file = directory.open(CORRUPT)) {
            file.write(SegmentHeader.BYTES + 200, MemorySegment.ofArray(new byte[] {1}));
        }
    }

    @Test
    void backup_succeedsAndWarnsOfTheGap() {
        assertThat(LoggedMessages.containing(CORRUPT, () -> site.create(STORE)))
                .singleElement()
                .asString()
                .contains("cannot be restored");
        assertThat(site.newestText()).isEqualTo("last");
    }

    @Test
    void feed_failsAndNamesTheRemedy() {
        try (LogKV store = site.open(STORE);
                ChangeFeed feed = store.changes("f", FeedStart.now())) {
            assertThatThrownBy(() -> FeedWords.words(feed))
                    .isInstanceOf(LogKVException.Corruption.class)
                    .hasMessageContainingAll(CORRUPT, "begin again with a snapshot");
        }
    }
}
