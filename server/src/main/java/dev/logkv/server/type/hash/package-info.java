/** Hashes: member tables whose fields may have deadlines. */
package dev.logkv.server.type.hash;
