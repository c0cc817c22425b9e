/**
 * Utilities for all layers of the cluster: ids, the encoding of records and messages, durable
 * files, the clock, whether the node is idle, and the log for the operator.
 *
 * <p>Everything that is encoded begins with a format version, and a {@link Decoder} refuses a
 * version that it does not know. It ignores trailing bytes, so a later release can append a field
 * without breaking a cluster that is being upgraded one node at a time.
 *
 * <p>The type of an exception tells the caller what to do next. After a {@link RetryException} the
 * same request may succeed later, whereas any other {@link IllegalStateException} is a refusal
 * whose message is meant for the operator. Both keep that meaning across the network. An {@link
 * UnusableException} means that a replica needs a snapshot.
 *
 * <p>The cluster's code reads time only from a {@link NodeClock}, so a test can let a deadline pass
 * without waiting. Pauses between attempts, and the timeouts of Ratis, gRPC and futures, take real
 * time.
 */
package dev.logkv.cluster.base;
