package dev.logkv.server.measure;

/**
 * The latencies of all lanes.
 *
 * @param requests for each request, the time from queueing its client to sending its round's
 *     replies: earlier rounds, the commands of its own, and the commit
 * @param commits for each round that has writes, the time of its commit
 */
public record Latencies(Histogram requests, Histogram commits) {}
