package dev.logkv.server.connection;

import org.jspecify.annotations.Nullable;

/**
 * A request that has not run yet.
 *
 * @param lane null if it must be routed first
 */
public record Pending(Request request, @Nullable Owner lane) {}
