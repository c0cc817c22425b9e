/**
 * The {@code import} command. Each file passes through three stages:
 *
 * <ol>
 *   <li>{@code rows} reads the rows of its format.
 *   <li>{@code plan} settles what the rows become, or refuses the file, and converts each row.
 *   <li>A {@code Sink} of this package stores the entries in batches, loads them, or only shows
 *       them.
 * </ol>
 *
 * {@code Importer} connects the stages, and {@code ImportReport} prints the plan and the outcome.
 */
@NullMarked
package dev.logkv.cli.transfer;

import org.jspecify.annotations.NullMarked;
