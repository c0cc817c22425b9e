package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A part of a backup's log in memory, up to its first lost or corrupt chunk.
 *
 * @param bytes at least the header
 * @param loss why the bytes end early; null if they do not
 */
record IntactLog(
        SegmentHeader header, MemorySegment bytes, LogKVException.@Nullable Corruption loss) {

    /**
     * Downloads a part of a backup's log. An object that the inventory has lost is not read again.
     * Engine threads only.
     */
    static IntactLog load(Inventory inventory, StoredBackup backup, StoredPart part, Arena arena)
            throws IOException {
        ObjectStore objects = inventory.repository().objects();
        Map<String, LogKVException.Corruption> lost = inventory.lost();
        StoredFile file = part.file();
        LogKVException.Corruption loss =
                file.objects().stream()
                        .map(lost::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        MemorySegment bytes = arena.allocate(file.bytes(), Long.BYTES);
        if (loss == null) {
            try (var downloads = new Downloads(objects, ProgressCounter.none())) {
                downloads.add(file, (offset, piece) -> bytes.asSlice(offset).copyFrom(piece));
                downloads.job().finish();
                return of(bytes, part, null);
            } catch (LogKVException.Corruption problem) {
                loss = problem;
            }
        }

        long end = 0;
        for (Chunk chunk : file.chunks()) {
            String name = chunk.name(file.name());
            if (lost.containsKey(name) || name.equals(loss.file())) {
                break;
            }
            try {
                long length = Math.min(chunk.bytes(), file.bytes() - end);
                MemorySegment.copy(
                        MemorySegment.ofArray(objects.read(name)), 0, bytes, end, length);
                end += length;
            } catch (LogKVException.Corruption earlier) {
                loss = earlier;
                break;
            }
        }
        // The segment header is lost, so rebuild it from the backup's metadata.
        if (end < SegmentHeader.BYTES) {
            end = SegmentHeader.BYTES;
            part.begin()
                    .header(backup.storeId(), part.createdMillis(), SegmentCopy.capacityFor(end))
                    .write(bytes);
        }
        return of(bytes.asSlice(0, end), part, loss);
    }

    private static IntactLog of(
            MemorySegment bytes, StoredPart part, LogKVException.@Nullable Corruption loss) {
        return new IntactLog(
                SegmentHeader.read(bytes, part.file().name(), part.number()), bytes, loss);
    }

    RecordScanner records() {
        return new RecordScanner(bytes, header, bytes.byteSize());
    }

    /**
     * Returns the end of the last batch whose operations are all at or before the given sequence
     * number.
     */
    LogEnd endAt(long sequence) throws IOException {
        RecordScanner records = records();
        var end = new LogEnd(SegmentHeader.BYTES, header.firstSequence(), header.createdMillis());
        while (records.next() && records.nextSequence() - 1 <= sequence) {
            if (records.operations() > 0) {
                end = new LogEnd(records.end(), records.nextSequence(), records.timeMillis());
            }
        }
        return end;
    }

    /** Checks that the records reach a sequence number. */
    void checkReaches(long sequence, String file) throws IOException {
        RecordScanner records = records();
        while (records.nextSequence() - 1 < sequence) {
            if (!records.next()) {
                throw loss != null
                        ? loss
                        : new LogKVException.Corruption(file, records.end(), records.stop());
            }
        }
    }
}
