/** Model tests: random operations that run on a store and on sorted maps. */
@NullMarked
package dev.logkv.testkit.model;

import org.jspecify.annotations.NullMarked;
