/** Compatibility with releases: their golden files open, and their API still links. */
package dev.logkv.tests.compat;
