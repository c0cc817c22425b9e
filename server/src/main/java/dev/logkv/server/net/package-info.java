/** The sockets: accepts connections with Netty, and moves bytes between them and the executor. */
package dev.logkv.server.net;
