/**
 * Tests of compatibility with releases: their golden files still open, and their API still links.
 */
package dev.logkv.tests.compat;
