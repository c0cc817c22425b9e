/**
 * Style checks on the source code: package layering, forbidden words, locale independence and
 * access to mapped memory.
 */
@NullMarked
package dev.logkv.style;

import org.jspecify.annotations.NullMarked;
