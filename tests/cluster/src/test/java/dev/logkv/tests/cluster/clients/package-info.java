/** Tests of a cluster through the client libraries and programs of Redis Cluster. */
package dev.logkv.tests.cluster.clients;
