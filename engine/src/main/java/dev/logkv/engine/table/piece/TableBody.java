package dev.logkv.engine.table.piece;

import dev.logkv.engine.table.format.Section;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of an open table, whatever its format version. Thread-safe. */
public interface TableBody {

    /** Returns a reader for one thread. */
    PieceReader reader();

    Locator locator();

    /**
     * Reads the piece at a place from the locator.
     *
     * @param scratch an array that the piece may use, or null
     */
    Piece pieceAt(long place, byte @Nullable [] scratch);

    /** Returns the checksummed sections from the header to the index, in order. */
    Stream<Section> sections();

    /** Finds the pieces without the index, and perhaps with only a substitute footer. */
    RebuiltIndex rebuildIndex();
}
