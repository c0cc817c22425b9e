/** Reads a log that may still be growing, for change feeds, backups and read-only stores. */
@NullMarked
package dev.logkv.engine.log.tailing;

import org.jspecify.annotations.NullMarked;
