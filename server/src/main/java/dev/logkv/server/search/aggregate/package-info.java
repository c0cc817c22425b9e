/**
 * The steps of {@code FT.AGGREGATE}. {@link Steps} parses them, and a {@link Pipeline} resolves
 * their names and connects their {@link Stage}s. A {@link Row} carries only what was computed. The
 * columns of its document are read when a step or the {@link Output} asks for them.
 */
package dev.logkv.server.search.aggregate;
