/** Benchmarks of a cluster, beside etcd: its start, rates, latency and failover. */
@NullMarked
package dev.logkv.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
