/**
 * The {@code FT.*} commands. The subpackages have the index's layout ({@code index}), the query's
 * parser ({@code query}), its evaluation ({@code match}), the reading of the matches ({@code
 * value}) and the steps of an aggregation ({@code aggregate}). This package reads the commands'
 * options, and keeps the {@link Cursors}.
 */
package dev.logkv.server.search;
