/** The stores that each release wrote, and the seeded history from which they come. */
@NullMarked
package dev.logkv.testkit.golden;

import org.jspecify.annotations.NullMarked;
