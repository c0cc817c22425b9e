/**
 * The LSM tree: which tables it has, and the flushes and compactions that change that. Only its
 * subpackages have classes.
 */
@NullMarked
package dev.logkv.engine.tree;

import org.jspecify.annotations.NullMarked;
