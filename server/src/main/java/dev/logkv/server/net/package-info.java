/**
 * The sockets: accepts connections with Netty, and moves bytes between them and their clients.
 * Without I/O threads it runs on the same event loop as the commands, so a request is executed
 * without a hand-off between threads.
 *
 * <p>A transport knows nothing of requests or commits. It sends whatever it is given, because the
 * outbox has already held each reply back until its commit. The transport reports how many bytes it
 * has sent, so that the server can limit unread output.
 *
 * <p>With I/O threads, the same {@code SocketTransport} runs on one of them, with TLS, and the
 * client gets a {@code RelayTransport} instead. Only bytes cross threads; parsing stays on the
 * server's loop, which also accepts the connections. Each connection keeps its order, but requests
 * on connections of different I/O threads may overtake each other until they have run; see {@code
 * IoLoops}.
 */
package dev.logkv.server.net;
