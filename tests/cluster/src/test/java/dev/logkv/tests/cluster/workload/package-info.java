/** Concurrent clients that record a history. */
package dev.logkv.tests.cluster.workload;
