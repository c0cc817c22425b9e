/**
 * The layout of a search index, and how a key becomes its entries. See docs/format/search.md.
 *
 * <p>A {@link Schema} says which keys and fields an {@link Index} covers. Whenever such a key is
 * saved or deleted, {@link Indexer} compares each field with the key's {@link Document} record, and
 * rewrites the {@link Postings} of the fields that have changed. {@link IndexStore} has the
 * entries' keys. They are ordinary writes of the command, so savepoints, replication and backups
 * need no code for them.
 *
 * <p>In all search packages, a {@code String} has {@linkplain dev.logkv.server.resp.Text one
 * character per byte}.
 */
package dev.logkv.server.search.index;
