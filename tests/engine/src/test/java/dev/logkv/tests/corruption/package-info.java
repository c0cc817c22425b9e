/** Flipped, truncated, missing and forged files: detection, quarantine, verify and repair. */
package dev.logkv.tests.corruption;
