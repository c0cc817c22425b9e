/**
 * Runs the request path with simulated time, sockets and disk. Start with {@link
 * dev.logkv.server.simulation.StallSimulationTest}.
 */
@NullMarked
package dev.logkv.server.simulation;

import org.jspecify.annotations.NullMarked;
