/** A simulation of a continuous backup over a network link, with the states that a user expects. */
@NullMarked
package dev.logkv.tests.backup.uplink;

import org.jspecify.annotations.NullMarked;
