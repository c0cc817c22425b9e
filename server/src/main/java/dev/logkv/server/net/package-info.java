/**
 * The sockets: accepts connections with Netty, and moves bytes between them and their clients. It
 * runs on the same event loop as the lanes, so a request reaches its round without a hand-off
 * between threads.
 *
 * <p>A transport knows nothing of requests or commits. It sends whatever it is given, because the
 * outbox has already held that back until it was safe, and it reports what has left, by which the
 * server limits unread output. Moving sockets to other threads would therefore change only this
 * package.
 */
package dev.logkv.server.net;
