/** {@code CLUSTER} and {@code SENTINEL}: the topology as clients see it, and its administration. */
package dev.logkv.server.control.cluster;
