package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;

/** The key ranges that a table or its blocks may cover, whether or not they are corrupt. */
final class TableSpans {

    private TableSpans() {}

    /** Returns the key range of all entries and range deletions. */
    static KeySpan of(Table table) {
        return span(
                table, table.properties().first(), table.properties().last(), Integer.MAX_VALUE);
    }

    /** Returns the key range of consecutive blocks. */
    static KeySpan ofBlocks(Table table, BlockIndex index, int first, int last) {
        BucketKey from = BucketKey.later(index.separator(first), table.properties().first());
        return span(table, from, index.lastPlace(last, table.properties().last()), last);
    }

    /**
     * Returns a key range that includes its upper bound, unless the locator shows that no block up
     * to {@code lastBlock} contains that key. The locator may be the corrupt part, so it is
     * verified.
     */
    private static KeySpan span(Table table, BucketKey from, BucketKey to, int lastBlock) {
        try {
            long hash = KeyHash.of(table.hashSeed(), to.bucket(), to.key());
            // The first match suffices, because further matches never point to earlier blocks.
            long place = table.lookup().firstPlace(hash);
            boolean mayContain =
                    place != PointLookup.NOWHERE
                            && table.contents().locator().blockOf(place) <= lastBlock;
            return mayContain ? KeySpan.closed(from, to) : new KeySpan(from, to);
        } catch (LogKVException.Corruption ignored) {
            return KeySpan.closed(from, to);
        }
    }
}
