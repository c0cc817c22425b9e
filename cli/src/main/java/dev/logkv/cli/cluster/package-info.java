/**
 * The {@code cluster} command, a client of a node's Redis port. The server's jar is on the module
 * path only when this command runs, so the classes that every help text loads (the commands and
 * their arguments) must not mention its types.
 */
@NullMarked
package dev.logkv.cli.cluster;

import org.jspecify.annotations.NullMarked;
