/**
 * The text forms of keys and values that several commands share: typed text, JSON, table rows and
 * spreadsheet cells.
 */
@NullMarked
package dev.logkv.cli.record;

import org.jspecify.annotations.NullMarked;
