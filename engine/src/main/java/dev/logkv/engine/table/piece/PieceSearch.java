package dev.logkv.engine.table.piece;

import dev.logkv.LogKV;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.RebuiltIndex.Candidate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data pieces of a table without its index. Each piece states its length, and its
 * checksum confirms its offset. So the search goes from piece to piece, and after a corrupt one
 * tries each offset.
 */
record PieceSearch(PieceLoader loader, TableFooter footer) {

    RebuiltIndex run() {
        List<Candidate> found = new ArrayList<>();
        boolean hasGap = false;
        long end = TableHeader.BYTES;
        for (long at = end; at < footer.locatorOffset(); ) {
            PieceHeader header = headerAt(at);
            if (header == null) {
                long next = at == end ? DictionarySection.end(loader.mapping(), at) : at;
                end = next > at ? next : end;
                at = Math.max(next, at + 1);
            } else if (header.has(PieceHeader.OF_INDEX)) {
                break;
            } else {
                if (at > end) {
                    found.add(Candidate.lost(loader.corruption(end, "keys"), at - end));
                    hasGap = true;
                }
                long offset = at;
                int bytes = header.bytes();
                found.add(
                        new Candidate(at, bytes, access -> loader.loadKeys(offset, bytes, access)));
                at += bytes;
                end = at;
            }
        }
        found.add(Candidate.rest(loader.name(), end));
        RebuiltIndex index = RebuiltIndex.of(found, footer.properties(), true);
        // After a gap, the number of entries cannot tell that no piece is left.
        if (hasGap
                && LocatorLines.isPadding(loader.mapping(), end, footer.locatorOffset())
                && index.separator(index.pieces() - 1).equals(footer.properties().last())) {
            return RebuiltIndex.of(found.subList(0, found.size() - 1), footer.properties(), true);
        }
        return index;
    }

    /** Returns the header of a piece at an offset whose keys match their checksum, or null. */
    private @Nullable PieceHeader headerAt(long offset) {
        long room = footer.locatorOffset() - offset;
        byte[] bytes = new byte[PieceHeader.BYTES_MAX + Piece.SLACK_BYTES];
        loader.copy(offset, bytes, 0, (int) Math.min(room, PieceHeader.BYTES_MAX), Access.BULK);
        PieceHeader header = PieceHeader.parse(bytes, 0, room);
        return header != null
                        && header.keysBytes() <= 2 * LogKV.KEY_BYTES_MAX
                        && loader.matchesInPlace(offset, header.keysEnd(), Access.BULK)
                ? header
                : null;
    }
}
