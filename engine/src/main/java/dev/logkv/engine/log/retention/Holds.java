package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the hold files in a store's directory. A <i>hold</i> keeps the log from a given
 * position on, for a change feed or a backup. Any process may create, move and drop holds, even
 * while another process has the store open. No lock is needed, because the writer rereads the holds
 * before it releases a file; see {@link FinishedSegments}.
 *
 * <p>After creating a hold, the caller must check that its segments were not already deleted, with
 * {@link LogGap#after} or by opening a {@code BatchReader}. Engine threads only.
 */
public final class Holds {

    private final Directory directory;

    public Holds(Directory directory) {
        this.directory = directory;
    }

    /** Returns whether a name is that of a hold file or of its temporary file. */
    public static boolean isFile(String name) {
        return HoldFiles.isHold(name);
    }

    /** Returns the sorted names of all holds, including those with a corrupt file. */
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
     * @return null if there is no hold with that name
     * @throws LogKVException.Corruption if its file is corrupt; the hold must be recreated
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public @Nullable Hold read(String name) throws IOException {
        String file = HoldFiles.name(name);
        try (StoreFile stored = directory.openIfPresent(file)) {
            if (stored == null) {
                return null;
            }
            try {
                return read(stored, file, name);
            } catch (LogKVException.Corruption torn) {
                return read(stored, file, name); // the first read may have overlapped an overwrite
            }
        }
    }

    private static Hold read(StoreFile stored, String file, String name) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[HoldFormat.BYTES]);
        return HoldFormat.read(bytes.asSlice(0, stored.read(0, bytes)), file, name);
    }

    /**
     * Like {@link #read}, but also returns null for a hold that the store reports as unreadable.
     */
    public @Nullable Hold readIfIntact(String name) throws IOException {
        try {
            return read(name);
        } catch (LogKVException e) {
            return null;
        }
    }

    /**
     * Creates a hold, or atomically replaces the one with the same name. Durable when this returns.
     */
    public void put(Hold hold) throws IOException {
        String unfinished = HoldFiles.unfinishedName(hold.name());
        directory.deleteIfPresent(unfinished); // left by a crash
        directory.replace(HoldFiles.name(hold.name()), unfinished, HoldFormat.toBytes(hold));
    }

    /**
     * Like {@link #put}, but overwrites the existing file unless a copy of the store shares it
     * through a hard link. Overwriting writes one page to the disk, whereas a new file takes two
     * commits of the file system's journal. The overwrite is atomic, because a hold is shorter than
     * a sector.
     *
     * <p>The caller must have stored the file with {@link #put}, so that its name is durable. The
     * hold's new position must be in the same segment as the old position, because the store can
     * see the change before it is durable.
     */
    public void overwrite(Hold hold) throws IOException {
        String name = HoldFiles.name(hold.name());
        try (StoreFile stored = directory.openIfPresent(name)) {
            if (stored != null && stored.size() == HoldFormat.BYTES && directory.links(name) == 1) {
                stored.write(0, MemorySegment.ofArray(HoldFormat.toBytes(hold)));
                stored.fsync();
                return;
            }
        }
        put(hold);
    }

    /** Drops a hold if it exists. Durable when this returns. */
    public void drop(String name) throws IOException {
        directory.deleteIfPresent(HoldFiles.name(name));
        directory.sync();
    }
}
