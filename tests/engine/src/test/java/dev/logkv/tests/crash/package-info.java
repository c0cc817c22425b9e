/** Process kills and power loss, on the simulated file system and on a real kernel. */
package dev.logkv.tests.crash;
