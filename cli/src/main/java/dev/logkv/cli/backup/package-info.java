/**
 * Commands for backups and point-in-time recovery: {@code backup}, {@code backups}, {@code restore}
 * and {@code checkpoint}.
 */
@NullMarked
package dev.logkv.cli.backup;

import org.jspecify.annotations.NullMarked;
