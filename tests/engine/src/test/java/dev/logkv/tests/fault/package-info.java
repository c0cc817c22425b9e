/**
 * Injected failures: I/O errors, unreadable pages, exhausted heap or stack, slow disks and clock
 * jumps.
 */
package dev.logkv.tests.fault;
