package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.retention.LogGap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the moments between the last backup and a bulk load. The log does not lead over the load,
 * so the next backup has none of them; but whoever regrets a load wants to go back there. They get
 * a backup of their own: the last one, with the log up to the load. Engine threads only, with the
 * repository locked.
 */
final class BeforeLoad {

    private BeforeLoad() {}

    /**
     * Makes that backup if there was a load since the last one, and the store has kept its log.
     *
     * @param state of which a backup is to be made next
     * @param gaps takes corruption that prevents this backup
     * @return what is in the repository now
     */
    static Contents add(
            FileSystem fileSystem,
            Path store,
            StoredState state,
            Directory repository,
            Contents contents,
            Admission.Admitted admitted,
            long nowMillis,
            Consumer<LogKVException.Corruption> gaps)
            throws IOException {
        StoredBackup previous = admitted.previous();
        if (previous == null || !isLoadedAfter(previous, state)) {
            return contents;
        }
        try (LogTail tail =
                LogTail.open(
                        fileSystem,
                        store,
                        repository,
                        previous.asExtra(contents.nextNumber(), admitted.lineage()))) {
            if (tail != null) {
                tail.copyToLoad(nowMillis);
            }
        } catch (LogKVException.Corruption cause) {
            gaps.accept(cause);
        } catch (LogGap | LogTail.SegmentGone missed) {
            // what the store has now is whole without these moments
        }
        return Contents.of(repository);
    }

    private static boolean isLoadedAfter(StoredBackup backup, StoredState state) {
        List<StoredState.LogPart> log = state.kept().isEmpty() ? state.log() : state.kept();
        LogAnchor begin = LogAnchor.at(log.getFirst().header());
        return begin.isAfterLoad() && begin.number() > backup.end().segment();
    }
}
