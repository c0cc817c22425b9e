/**
 * Counters, latencies and the clock that commands see. The event loop writes them. The HTTP thread
 * reads the counters and latencies without waiting for it, so that monitoring still answers when
 * the loop is stuck; two values therefore need not be from the same point in time.
 */
package dev.logkv.server.measure;
