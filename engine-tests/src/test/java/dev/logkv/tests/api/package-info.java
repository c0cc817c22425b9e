/**
 * The public API, call by call: arguments, typed maps, ordering, snapshots, listeners, and the
 * examples of the manual.
 */
package dev.logkv.tests.api;
