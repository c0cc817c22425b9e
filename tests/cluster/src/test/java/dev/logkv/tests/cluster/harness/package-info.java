/** Starts, stops and queries the nodes of a cluster. Start reading at {@code TestCluster}. */
package dev.logkv.tests.cluster.harness;
