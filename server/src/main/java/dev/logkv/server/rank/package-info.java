/**
 * Ranks in large sorted sets. The store has each set's <i>score index</i>, whose keys are in rank
 * order, but no counts. This package keeps the counts in memory, as a cache that can be dropped at
 * any time and is rebuilt by the next query.
 *
 * <p>A {@code RankTree} divides one score index into leaves, and knows how many keys each has. A
 * tree starts as a single leaf. Writers only keep the counts exact, and a query that lands in a
 * large leaf divides that leaf ({@code KeyRanks}). Each store's {@code RankIndex} keeps its trees
 * consistent with the data that its commands see, including their pending writes. The {@code
 * RankCache} bounds the memory of all stores' trees, and its monitor guards them.
 */
@NullMarked
package dev.logkv.server.rank;

import org.jspecify.annotations.NullMarked;
