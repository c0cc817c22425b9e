/**
 * The {@code serve} command. The server and its libraries are not on the module path of most other
 * commands, yet every help text loads {@link dev.logkv.cli.serve.ServeCommand} and {@code
 * ServeOption}. The command must therefore not refer to server types, and the option constants may
 * do so only inside a supplier.
 */
@NullMarked
package dev.logkv.cli.serve;

import org.jspecify.annotations.NullMarked;
