/**
 * A replicated, sharded cluster of LogKV servers. Nothing in this module is an API: the server
 * finds {@link dev.logkv.cluster.RatisProvider} as a service, and uses it through {@code
 * dev.logkv.server.spi}. Programs reach its backups through {@link
 * dev.logkv.server.ClusterBackups}.
 *
 * <p>Each of the packages {@code base}, {@code placement}, {@code raft}, {@code replica} and {@code
 * node} uses only those before it, and explains its design in its {@code package-info}. Start with
 * {@code replica}, which has the argument for linearizability.
 */
package dev.logkv.cluster;
