/**
 * The commands {@code import} and {@code export}: key construction, duplicate handling, batching
 * and reporting. The file formats are in {@code dev.logkv.cli.record}.
 */
@NullMarked
package dev.logkv.cli.transfer;

import org.jspecify.annotations.NullMarked;
