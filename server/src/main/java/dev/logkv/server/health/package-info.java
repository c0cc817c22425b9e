/**
 * The rules by which a cluster is healthy and a node is ready. {@code CLUSTER STATUS}, the HTTP
 * pages, the meters and {@code logkv cluster} all use these.
 *
 * <p>Healthy means that any one node may stop without an outage. Reachability is not enough for
 * that, because a reachable node may receive no Raft entries, or be unable to fsync them. A replica
 * therefore counts only while it proves that it keeps up with its leader, and its node reports that
 * fsyncs return. Every node must also reach every other, because any of them may have to lead next.
 */
package dev.logkv.server.health;
