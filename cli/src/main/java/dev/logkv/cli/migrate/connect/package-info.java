/** Connects to the source and the target, finds out what they are, and sends them commands. */
@NullMarked
package dev.logkv.cli.migrate.connect;

import org.jspecify.annotations.NullMarked;
