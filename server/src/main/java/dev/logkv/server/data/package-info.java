/**
 * The commands on stored data. A handler uses nothing but its call: no store, clock or socket, so
 * it works with any committer.
 */
package dev.logkv.server.data;
