/**
 * The {@code FT.*} commands. The subpackages have the index's layout ({@code index}), the query's
 * parser ({@code query}) and its evaluation ({@code match}). This package reads the commands'
 * options, and sorts, groups and returns the matches as {@link Result}s.
 */
package dev.logkv.server.search;
