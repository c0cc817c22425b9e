/**
 * Versions and the manifest. A {@code Version} is an immutable list of a store's sorted runs,
 * tables and value segments, plus the start of its log; an {@code Edit} produces the next version.
 * {@code Manifest} makes edits durable, like RocksDB's MANIFEST, and is thread-safe. {@code
 * StoredManifest}, {@code LiveManifest} and {@code ManifestSalvage} read a manifest for recovery,
 * for readers in other processes, and for repair, respectively. Format: docs/format/manifest.md.
 */
@NullMarked
package dev.logkv.engine.tree.version;

import org.jspecify.annotations.NullMarked;
