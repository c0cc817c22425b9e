/**
 * The {@code demo} command: writes and reads a feed of market trades, kills a writer process, and
 * checks that no acknowledged write was lost.
 */
@NullMarked
package dev.logkv.cli.demo;

import org.jspecify.annotations.NullMarked;
