/**
 * Offline verification and repair. {@link dev.logkv.engine.store.admin.StoreAdmin} is the entry
 * point, and locks the store's directory. {@code StoreVerifier} checks every file, and {@code
 * StoreRepair} salvages the intact data into a new store. Each runs on one engine thread.
 */
@NullMarked
package dev.logkv.engine.store.admin;

import org.jspecify.annotations.NullMarked;
