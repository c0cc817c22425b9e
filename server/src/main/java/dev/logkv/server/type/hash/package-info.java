/** Hashes: member tables without an index. */
package dev.logkv.server.type.hash;
