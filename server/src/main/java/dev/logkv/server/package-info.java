/**
 * A server that makes a LogKV store available to Redis clients. Start with {@link
 * dev.logkv.server.LogKVServer}.
 */
package dev.logkv.server;
