/**
 * Copies an idle server ({@code ScanCopy}) or an RDB file ({@code FileCopy}). {@code Migration} has
 * the steps that all migrations share.
 */
@NullMarked
package dev.logkv.cli.migrate.copy;

import org.jspecify.annotations.NullMarked;
