/**
 * The {@code server} subcommand, which measures {@code logkv serve}, redis-server and Kvrocks as
 * external processes on loopback. Each part is a {@code Part}; a {@code Sandbox} owns its processes
 * and files. Needs Linux.
 */
@NullMarked
package dev.logkv.benchmarks.server;

import org.jspecify.annotations.NullMarked;
