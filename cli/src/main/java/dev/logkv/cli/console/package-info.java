/** Terminal I/O: the standard streams, tables, number formatting and progress bars. */
@NullMarked
package dev.logkv.cli.console;

import org.jspecify.annotations.NullMarked;
