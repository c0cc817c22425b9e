/** The read-only HTTP port, on a thread of its own: status page, health check and metrics. */
package dev.logkv.server.http;
