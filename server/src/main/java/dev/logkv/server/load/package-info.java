/** Provides the first data of a server, from Redis's files or from a backup. */
@NullMarked
package dev.logkv.server.load;

import org.jspecify.annotations.NullMarked;
