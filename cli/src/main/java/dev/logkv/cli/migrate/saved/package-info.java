/** Loads the files that Redis has left in its directory, at the first start of a server. */
@NullMarked
package dev.logkv.cli.migrate.saved;

import org.jspecify.annotations.NullMarked;
