/** Options that several commands share, as picocli mixins, and converters for their values. */
@NullMarked
package dev.logkv.cli.option;

import org.jspecify.annotations.NullMarked;
