/**
 * Evaluates a query on an index. {@link Planner} resolves its fields and stems into a {@link
 * Condition}, which selects a {@link DocumentSet}. {@link Scorer} ranks that set by text, and
 * {@link Nearness} by vectors. {@link Matches} runs these steps, and {@link IndexReader} does their
 * reads.
 */
package dev.logkv.server.search.match;
