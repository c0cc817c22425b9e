/** The sockets: accepts connections with Netty, and moves bytes between them and their clients. */
package dev.logkv.server.net;
