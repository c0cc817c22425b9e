/**
 * The {@link Value}s of matching documents: a {@link Source} reads their {@link Column}s, and a
 * {@link Result} returns them.
 */
package dev.logkv.server.search.value;
