/**
 * Streams and their consumer groups. Entries, groups, consumers and pending entries are all
 * elements under the key's id, so they are deleted, renamed and copied with it.
 */
package dev.logkv.server.type.stream;
