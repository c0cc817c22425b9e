/** A replicated, sharded cluster of LogKV servers, on Apache Ratis. This package is not an API. */
package dev.logkv.cluster;
