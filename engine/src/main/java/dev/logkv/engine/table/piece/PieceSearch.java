package dev.logkv.engine.table.piece;

import dev.logkv.LogKV;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data pieces of a table without its index. Each piece states its length, and its
 * checksum confirms its offset. So the search goes from piece to piece, and after a corrupt one
 * tries each offset.
 */
record PieceSearch(PieceLoader loader, TableFooter footer) {

    RebuiltIndex run() {
        List<RebuiltIndex.Candidate> found = new ArrayList<>();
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
                    found.add(gap(end, at));
                }
                long offset = at;
                found.add(
                        new RebuiltIndex.Candidate(
                                offset,
                                header.bytes(),
                                access -> loader.loadKeys(offset, header.bytes(), access)));
                at += header.bytes();
                end = at;
            }
        }
        // If only padding follows, and the candidates account for all entries, no piece is left.
        if (!footer.isSubstitute() && footer.locatorOffset() - end < LocatorLines.LINE_BYTES) {
            RebuiltIndex index = indexOf(found);
            long[] counts = IntStream.range(0, index.pieces()).mapToLong(index::entries).toArray();
            if (LongStream.of(counts).sum() == footer.properties().entries()
                    || LongStream.of(counts).anyMatch(count -> count == Loss.UNKNOWN)) {
                return index;
            }
        }
        found.add(RebuiltIndex.Candidate.rest(loader.name(), end));
        return indexOf(found);
    }

    private RebuiltIndex indexOf(List<RebuiltIndex.Candidate> found) {
        return RebuiltIndex.of(found, footer.properties().first(), true)
                .counted(footer.properties().entries());
    }

    private RebuiltIndex.Candidate gap(long from, long to) {
        return new RebuiltIndex.Candidate(
                from,
                to - from,
                _ -> {
                    throw loader.corruption(from, "keys");
                });
    }

    /**
     * Returns the header of the piece at an offset, or null unless its keys match their checksum.
     */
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
