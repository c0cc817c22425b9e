/**
 * Runs the clients' requests in rounds, and holds the server's volatile state. Everything here is
 * confined to one thread, the event loop.
 */
package dev.logkv.server.executor;
