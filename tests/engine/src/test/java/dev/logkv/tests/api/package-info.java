/**
 * Tests of the public API: arguments, typed maps, ordering, snapshots, listeners, and the manual's
 * examples.
 */
package dev.logkv.tests.api;
