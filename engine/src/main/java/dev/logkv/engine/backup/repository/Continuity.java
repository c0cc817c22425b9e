package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Whether a store's log continues the log of a backup. */
enum Continuity {

    /** The store's log contains the bytes that the backup ends with. */
    PROVEN,

    /** The store no longer has that part of its log, and nothing contradicts the backup. */
    ASSUMED,

    /** The store is a different one, or a copy that lacks the end of the backup. */
    BROKEN;

    /** Compares a store with the end of a backup. Engine threads only. */
    static Continuity of(StoredBackup backup, StoredState state) {
        if (!backup.isOf(state) || state.nextSequence() <= backup.sequence()) {
            return BROKEN;
        }
        StoredPart end = backup.parts().getLast();
        List<LogPart> parts = new ArrayList<>(state.kept());
        parts.addAll(state.log());
        for (LogPart part : parts) {
            if (part.header().number() == end.number()) {
                return beginsWith(part, end) ? PROVEN : BROKEN;
            }
        }
        return parts.getFirst().header().number() > end.number() ? ASSUMED : BROKEN;
    }

    private static boolean beginsWith(LogPart part, StoredPart end) {
        long bytes = end.file().bytes();
        if (!LogAnchor.at(part.header()).equals(end.begin()) || part.usedBytes() < bytes) {
            return false;
        }
        if (bytes == SegmentHeader.BYTES) {
            return true; // the header of an empty segment may not be in its file yet
        }
        try {
            ByteSource.of(part.file()).check(end.file());
            return part.header().createdMillis() == end.createdMillis();
        } catch (IOException | LogKVException.Corruption different) {
            return false;
        }
    }
}
