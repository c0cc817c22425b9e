/** A default file system that imposes the file rules of Windows or macOS on a JVM under Linux. */
package dev.logkv.tests.platform.standin;
