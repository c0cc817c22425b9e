/**
 * The {@code export} command, which writes CSV or JSON lines that an import reads back as the same
 * keys and values.
 */
@NullMarked
package dev.logkv.cli.export;

import org.jspecify.annotations.NullMarked;
