/** The uncommitted writes of a round, as an overlay over the store, and their commit. */
package dev.logkv.server.storage;
