package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The holds on the log of a store: a small file each, in its directory. They may be made, moved and
 * dropped by any process, also while another one has the store open. That one reads them each time
 * before it lets go of a file, see {@link FinishedSegments}, so no lock is needed.
 *
 * <p>Whoever makes a hold looks after that whether something was gone already: {@link #gap}, or a
 * {@code BatchReader}, which finds out by itself. Engine threads only.
 */
public final class Holds {

    private final Directory directory;

    public Holds(Directory directory) {
        this.directory = directory;
    }

    /** Returns whether a file is that of a hold, finished or not. */
    public static boolean isFile(String name) {
        return HoldFiles.isHold(name);
    }

    /** Returns the names of all holds, sorted; also of those whose file is damaged. */
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        for (String file : directory.list()) {
            HoldFiles.holdOf(file).ifPresent(names::add);
        }
        names.sort(null);
        return names;
    }

    /**
     * Reads a hold.
     *
     * @return null if there is none of that name
     * @throws LogKVException.Corruption if its file is damaged: it is to be made anew
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public @Nullable Hold read(String name) throws IOException {
        String file = HoldFiles.name(name);
        byte[] bytes = new byte[HoldFormat.BYTES];
        try (StoreFile stored = directory.openIfPresent(file)) {
            if (stored == null) {
                return null;
            }
            long count = stored.read(0, MemorySegment.ofArray(bytes));
            return HoldFormat.read(MemorySegment.ofArray(bytes).asSlice(0, count), file, name);
        }
    }

    /** Makes a hold, or puts it in place of the one of that name. Durable when this returns. */
    public void put(Hold hold) throws IOException {
        String unfinished = HoldFiles.unfinishedName(hold.name());
        directory.deleteIfPresent(unfinished); // left by a crash
        try {
            try (StoreFile file = directory.create(unfinished)) {
                file.write(0, MemorySegment.ofArray(HoldFormat.toBytes(hold)));
                file.force();
            }
            directory.rename(unfinished, HoldFiles.name(hold.name()));
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> directory.deleteIfPresent(unfinished));
            throw failure;
        }
        directory.sync();
    }

    /**
     * Moves a hold: what lies before a position is not needed any more. Durable when this returns.
     *
     * @throws NoSuchElementException if there is no such hold
     */
    public Hold move(String name, LogPosition position, long nowMillis) throws IOException {
        Hold hold = read(name);
        if (hold == null) {
            throw new NoSuchElementException("there is no hold '" + name + "'");
        }
        Hold moved = hold.movedTo(position, nowMillis);
        put(moved);
        return moved;
    }

    /** Drops a hold, if there is one of that name. Durable when this returns. */
    public void drop(String name) throws IOException {
        directory.deleteIfPresent(HoldFiles.name(name));
        directory.sync();
    }

    /**
     * Returns whether a hold has lost something: a limit was met, or the device was full.
     *
     * @return the gap, with the first position that is left after it; or null if nothing is lost
     */
    public @Nullable LogGap gap(Hold hold) throws IOException {
        return LogGap.after(LogFiles.of(directory), hold.from());
    }
}
