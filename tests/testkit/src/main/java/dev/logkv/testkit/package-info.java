/**
 * Deterministic simulation and model checking for the tests of every module. Never a dependency of
 * production code.
 *
 * <p><b>Simulation.</b> {@link SimulatedFileSystem} is an in-memory file system that tracks which
 * changes are durable and injects {@link Faults}. At each {@link Boundary} (crash point) it can
 * produce {@link CrashImage}s: the disk states that a process crash or a power loss could leave.
 * With {@link SimulatedScheduler} and {@link VirtualClock}, the engine runs on one thread, and a
 * seed reproduces the run.
 *
 * <p><b>Crash tests.</b> {@link CrashRun} runs a {@link CrashWorkload} through a {@link
 * StoreDriver}, which records the acknowledged and durable writes in a {@link History}. {@link
 * CrashOracle} recovers a store from each image and checks it against that history. A {@link
 * StoreLocation} is the file system on which this happens, simulated or real.
 *
 * <p><b>Model tests.</b> {@link ModelRun} applies a random {@link OperationStream} to a store in a
 * {@link ModelEnvironment} and to the reference {@link ModelStore}, and compares every result.
 * {@link Shrinker} minimizes a failing run.
 *
 * <p><b>Compatibility tests.</b> {@link GoldenStore} opens stores that earlier releases wrote.
 *
 * <p><b>Server tests.</b> {@link RespClient} is their client.
 */
@NullMarked
package dev.logkv.testkit;

import org.jspecify.annotations.NullMarked;
