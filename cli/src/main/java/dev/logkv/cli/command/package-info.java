/**
 * What all subcommands share: the {@link dev.logkv.cli.command.CommandContext} they run in, access
 * to stores and input files, exit codes, and the handling of Ctrl-C.
 */
@NullMarked
package dev.logkv.cli.command;

import org.jspecify.annotations.NullMarked;
