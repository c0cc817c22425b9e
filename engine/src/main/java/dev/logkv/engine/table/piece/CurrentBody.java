package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.cache.SideArray;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of a table of the current format. Only the top of its index stays on the heap. */
public final class CurrentBody implements TableBody {
    private final PieceLoader loader;
    private final TableFooter footer;
    private final Locator locator;

    /** The root of the index, and its children while the memory budget has room for them. */
    private record Top(PieceKeys root, SideArray<@Nullable PieceKeys[]> children) {}

    /** Loaded on first use. Racing threads may each load it. */
    private volatile @Nullable Top top;

    public CurrentBody(PieceLoader loader, TableFooter footer) {
        this.loader = loader;
        this.footer = footer;
        this.locator = new PieceLocator(loader, footer);
    }

    @Override
    public PieceReader reader() {
        if (footer.pieces() == 0) {
            return new RebuiltIndex(List.of(), true);
        }
        Top known = top;
        if (known == null) {
            PieceKeys root = loader.load(footer.rootOffset(), 0, Access.INDEX, null);
            known = new Top(root, loader.roomForIndex(root.entries()));
            top = known;
        }
        return new PieceIndex(
                loader, known.root(), loader.keptOf(known.children()), footer.pieces());
    }

    @Override
    public Locator locator() {
        return locator;
    }

    @Override
    public Piece pieceAt(long place, byte @Nullable [] scratch) {
        return loader.forGet(place, scratch);
    }

    @Override
    public Stream<Section> sections() {
        List<Section> sections = new ArrayList<>();
        long offset = TableHeader.BYTES;
        for (int left = footer.sections(); left > 0; left--) {
            long at = footer.deletions().offset() - (long) left * Section.STORED_BYTES;
            loader.prepare(at, Section.STORED_BYTES, Access.INDEX);
            long bytes = loader.mapping().get(Layouts.U64, at);
            if (bytes < 0 || bytes > footer.index().offset() - offset) {
                throw Piece.malformed(loader.name(), at);
            }
            int checksum = loader.mapping().get(Layouts.U32, at + Long.BYTES);
            sections.add(new Section(left == 1 ? "locator" : "data", offset, bytes, checksum));
            offset += bytes;
        }
        return sections.stream();
    }

    @Override
    public RebuiltIndex rebuildIndex() {
        return new PieceSearch(loader, footer).run();
    }
}
