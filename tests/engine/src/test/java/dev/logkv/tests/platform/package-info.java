/**
 * Tests of behavior that depends on the operating system: the file system contract, file locks,
 * ownership, unusual mounts, and the file rules of Windows and macOS.
 */
package dev.logkv.tests.platform;
