/**
 * The {@code serve} command. The server and its libraries are on the module path only when this
 * command runs, so {@link dev.logkv.cli.serve.ServeCommand}, which every help text loads, must not
 * mention their types, and the rows of {@code ServeOption} only inside a supplier.
 */
@NullMarked
package dev.logkv.cli.serve;

import org.jspecify.annotations.NullMarked;
