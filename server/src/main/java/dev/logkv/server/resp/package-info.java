/** The Redis serialization protocol (RESP), and Redis's syntax for numbers and patterns. */
package dev.logkv.server.resp;
