/** Builds a store from Redis's data without a server. */
@NullMarked
package dev.logkv.server.load;

import org.jspecify.annotations.NullMarked;
