package dev.logkv.server.measure;

/**
 * The server-wide latencies.
 *
 * @param requests for each request, the time from queueing its client to sending its round's
 *     replies. This includes the wait for earlier rounds, any other {@link Delay} since the client
 *     was queued or held back, all commands of the request's round, and the commit
 * @param commits for each round that has writes, the time of its commit
 */
public record Latencies(Histogram requests, Histogram commits, Delays delays) {}
