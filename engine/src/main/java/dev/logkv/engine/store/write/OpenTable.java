package dev.logkv.engine.store.write;

import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.table.Table;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.UUID;

/**
 * An open table and the arena that owns its memory mapping. Each table has its own arena: closing
 * one costs a handshake with all threads, but the disk space of a deleted file is not reclaimed
 * until it is unmapped.
 *
 * @param table the table, open for reading
 * @param arena a shared arena
 */
public record OpenTable(Table table, Arena arena) {

    /** Opens a table; engine threads only. */
    public static OpenTable open(
            Directory directory, long number, UUID storeId, Residency residency)
            throws IOException {
        return open(directory, arena -> Table.open(directory, number, storeId, arena, residency));
    }

    /** Opens a newly written table; engine threads only. */
    public static OpenTable openFresh(
            Directory directory, long number, UUID storeId, Residency residency)
            throws IOException {
        return open(
                directory,
                arena -> Table.open(directory, number, storeId, arena, residency).fresh());
    }

    @FunctionalInterface
    private interface Opening {
        Table in(Arena arena) throws IOException;
    }

    private static OpenTable open(Directory directory, Opening opening) throws IOException {
        Arena arena = directory.newArena();
        try {
            return new OpenTable(opening.in(arena), arena);
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    public void close() {
        table.close();
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
