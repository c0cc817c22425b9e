package dev.logkv.engine.backup.format;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.UUID;

/**
 * An immutable list of a file's contiguous chunks. They are packed into one array to save heap,
 * because a week of log can have a million chunks.
 */
final class ChunkList extends AbstractList<Chunk> implements RandomAccess {
    /**
     * The number of longs per chunk: its end offset, the two halves of its digest, and its
     * generation, which is inverted if the chunk is packed.
     */
    private static final int FIELDS = 4;

    private final long[] fields;

    ChunkList(List<Chunk> chunks) {
        fields = new long[FIELDS * chunks.size()];
        int at = 0;
        for (Chunk chunk : chunks) {
            assert chunk.offset() == offset(at) : "not contiguous: " + chunks;
            fields[at++] = chunk.end();
            fields[at++] = chunk.digest().getMostSignificantBits();
            fields[at++] = chunk.digest().getLeastSignificantBits();
            fields[at++] = chunk.isPacked() ? ~chunk.generation() : chunk.generation();
        }
    }

    @Override
    public Chunk get(int index) {
        int at = FIELDS * index;
        return new Chunk(
                offset(at),
                (int) (fields[at] - offset(at)),
                new UUID(fields[at + 1], fields[at + 2]),
                Math.max(fields[at + 3], ~fields[at + 3]),
                fields[at + 3] < 0);
    }

    @Override
    public int size() {
        return fields.length / FIELDS;
    }

    private long offset(int at) {
        return at == 0 ? 0 : fields[at - FIELDS];
    }
}
