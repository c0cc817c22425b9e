/**
 * The {@code logkv} command: its entry point, the list of subcommands and the mapping from failures
 * to exit codes.
 *
 * <p>The subcommands are in the packages {@code data}, {@code transfer}, {@code export}, {@code
 * feed}, {@code backup}, {@code admin}, {@code shell}, {@code demo}, {@code serve}, {@code cluster}
 * and {@code migrate}. They share {@code command}, {@code config}, {@code option}, {@code record}
 * and {@code console}, and never refer to this package. The stages of an import are {@code rows},
 * {@code plan} with {@code time}, and {@code transfer}. Arguments are parsed by picocli. The engine
 * is used through its public API and one internal facade, {@code dev.logkv.engine.tool}.
 */
@NullMarked
package dev.logkv.cli;

import org.jspecify.annotations.NullMarked;
