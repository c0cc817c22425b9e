package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.store.checkpoint.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes an extra backup that keeps the points in time between the last backup and a bulk load
 * restorable. The log cannot be replayed across a load, so the next backup does not cover them, yet
 * they are what a user needs to undo the load. The extra backup has the tables of the last one, and
 * the log up to the load. Engine threads only, with the repository locked.
 */
final class BeforeLoad {

    private BeforeLoad() {}

    /**
     * Writes the extra backup if there was a load since the last backup and the store has retained
     * its log.
     *
     * @param state the state that is about to be backed up
     * @param gaps receives corruption that prevents the extra backup
     */
    static void add(
            FileSystem fileSystem,
            Path store,
            StoredState state,
            Repository repository,
            Ownership.Accepted accepted,
            long nowMillis,
            Consumer<LogKVException.Corruption> gaps)
            throws IOException {
        StoredBackup previous = accepted.previous();
        if (previous == null || !isLoadedAfter(previous, state)) {
            return;
        }
        try (LogTail tail =
                LogTail.open(
                        fileSystem,
                        store,
                        repository,
                        previous.asExtra(repository.contents().nextNumber(), accepted.lineage()))) {
            if (tail != null) {
                tail.copyToLoad(nowMillis);
            }
        } catch (LogKVException.Corruption cause) {
            gaps.accept(cause);
        } catch (LogGap | LogTail.SegmentGone missed) {
            // the backup of the current state is complete without this part of the log
        }
    }

    private static boolean isLoadedAfter(StoredBackup backup, StoredState state) {
        List<StoredState.LogPart> log = state.kept().isEmpty() ? state.log() : state.kept();
        LogAnchor begin = LogAnchor.at(log.getFirst().header());
        return begin.isAfterLoad() && begin.number() > backup.end().segment();
    }
}
