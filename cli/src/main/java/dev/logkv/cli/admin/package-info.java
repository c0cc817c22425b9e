/**
 * Commands that inspect and maintain a store: {@code stats}, {@code flush}, {@code compact}, {@code
 * verify}, {@code repair} and {@code dump}.
 */
@NullMarked
package dev.logkv.cli.admin;

import org.jspecify.annotations.NullMarked;
