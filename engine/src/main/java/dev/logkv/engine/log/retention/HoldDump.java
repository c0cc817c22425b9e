package dev.logkv.engine.log.retention;

import dev.logkv.engine.base.entry.DumpText;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;

/** Prints a hold file as text, for {@code logkv dump}. */
public final class HoldDump {

    private HoldDump() {}

    /**
     * Prints a hold.
     *
     * @throws dev.logkv.LogKVException.Corruption if the file is corrupt
     * @throws dev.logkv.LogKVException.UnsupportedFormat if a newer release wrote it
     * @throws IOException if the file cannot be read or the output cannot be written
     */
    public static void dump(StoreFile file, Appendable out) throws IOException {
        byte[] bytes = new byte[HoldFormat.BYTES];
        long count = file.read(0, MemorySegment.ofArray(bytes));
        String name = HoldFiles.holdOf(file.name()).orElse(file.name());
        Hold hold =
                HoldFormat.read(MemorySegment.ofArray(bytes).asSlice(0, count), file.name(), name);
        LogPosition from = hold.from();
        DumpText text = new DumpText(out);
        text.line("%s: hold on the log, format version %d", file.name(), HoldFormat.VERSION);
        text.line("  name            %s", name);
        text.line("  store           %s", hold.storeId());
        text.line("  created         %s", Instant.ofEpochMilli(hold.createdMillis()));
        if (hold.isMarker()) {
            text.line("  keeps           nothing: it only records the name");
            return;
        }
        text.line("  moved           %s", Instant.ofEpochMilli(hold.movedMillis()));
        text.line(
                "  from            sequence %,d, at offset %,d of %s",
                from.nextSequence(), from.offset(), SegmentFiles.name(from.segment()));
        text.line(
                "  keeps           %,d bytes at most, each file for %s at most",
                hold.bytesMax(), Duration.ofMillis(hold.ageMillisMax()));
    }
}
