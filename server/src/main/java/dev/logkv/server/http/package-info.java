/** The read-only HTTP port: metrics for Prometheus and a health check, on a thread of its own. */
package dev.logkv.server.http;
