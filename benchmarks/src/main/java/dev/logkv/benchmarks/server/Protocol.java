package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The client's side of one connection, for {@link Load}. Requests are numbered from 0. */
sealed interface Protocol permits RespProtocol, EtcdProtocol {

    /** Receives the successful replies. That of a read ends with the value. */
    interface Replies {
        void accept(int request, ByteBuffer reply) throws IOException;
    }

    void write(int request, byte[] key, byte[] value);

    void read(int request, byte[] key);

    /** Consumes the complete messages of the input, and throws if one is an error. */
    void receive(ByteBuffer in, Replies replies) throws IOException;
}
