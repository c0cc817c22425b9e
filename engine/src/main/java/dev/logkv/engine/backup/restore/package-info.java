/**
 * Restores and verification. {@code RestorePlan} chooses the tables and the log for a point in
 * time, and {@code StoreRestore} downloads them. {@code Restorer} is the entry point.
 */
@NullMarked
package dev.logkv.engine.backup.restore;

import org.jspecify.annotations.NullMarked;
