/** A minimal Redis client, for a node that joins a cluster and for the command line. */
@NullMarked
package dev.logkv.server.client;

import org.jspecify.annotations.NullMarked;
