package dev.logkv.server.connection;

import org.jspecify.annotations.Nullable;

/**
 * A request that has not run yet.
 *
 * @param lane the executor that will run the request, or null if it has yet to be routed
 */
public record Pending(Request request, @Nullable Owner lane) {}
