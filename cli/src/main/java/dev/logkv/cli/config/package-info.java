/**
 * Fills the options of {@code serve} from a configuration file and the environment. The settings
 * are derived from the command's picocli model, so a new option needs no code here. Start with
 * {@link dev.logkv.cli.config.Configuration}.
 */
@NullMarked
package dev.logkv.cli.config;

import org.jspecify.annotations.NullMarked;
