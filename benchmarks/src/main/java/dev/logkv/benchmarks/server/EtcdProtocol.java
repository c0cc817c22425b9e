package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * etcd's Put and linearizable Range, in gRPC over HTTP/2 (RFC 9113). A gRPC library would take a
 * large share of the cores that the client shares with the servers.
 *
 * <p>Response headers are not decoded: a unary call has succeeded if it returns a message. The
 * server's flow-control window is not tracked, so at most {@value Load#WINDOW_BYTES} bytes may be
 * in flight, which is less than the three quarters of 64 KiB that it keeps open.
 */
final class EtcdProtocol implements Protocol {

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int MESSAGE_HEADER_BYTES = 5;
    private static final int CREDIT_BYTES = 1 << 28;

    // Frame types and flags.
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    // HPACK (RFC 7541).
    private static final byte[] POST_AND_HTTP = {(byte) 0x83, (byte) 0x86};
    private static final byte INDEXED = (byte) 0x80;
    private static final byte LITERAL_TO_INDEX = 0x40;
    private static final int STATIC_ENTRIES = 61;

    // Protobuf tags of etcd's requests, and of the count that ends a RangeResponse with one key.
    private static final byte KEY = 0x0a;
    private static final byte VALUE = 0x12;
    private static final short COUNT_OF_ONE = 0x2001;

    private final ByteBuffer out;

    /** The values in the server's header table, the newest first. */
    private final List<String> indexed = new ArrayList<>();

    /** The parts of the messages whose trailers have not arrived, by stream. */
    private final Map<Integer, byte[]> messages = new HashMap<>();

    private int credit;

    EtcdProtocol(ByteBuffer out) {
        this.out = out;
        out.put(PREFACE.getBytes(StandardCharsets.US_ASCII));
        end(begin(SETTINGS, 0, 0));
    }

    @Override
    public void write(int request, byte[] key, byte[] value) {
        int frame = beginCall(request, "/etcdserverpb.KV/Put");
        putField(KEY, key);
        putField(VALUE, value);
        endCall(frame);
    }

    @Override
    public void read(int request, byte[] key) {
        int frame = beginCall(request, "/etcdserverpb.KV/Range");
        putField(KEY, key);
        endCall(frame);
    }

    @Override
    public void receive(ByteBuffer in, Replies replies) throws IOException {
        while (in.remaining() >= FRAME_HEADER_BYTES
                && in.remaining() >= FRAME_HEADER_BYTES + (in.getInt(in.position()) >>> 8)) {
            int lengthAndType = in.getInt();
            int flags = in.get();
            int stream = in.getInt();
            var payload = new byte[lengthAndType >>> 8];
            in.get(payload);
            int type = lengthAndType & 0xff;
            if (type == DATA) {
                credit -= payload.length;
                messages.merge(stream, payload, EtcdProtocol::concat);
            } else if (type == HEADERS && (flags & END_STREAM) != 0) {
                replies.accept(stream / 2, message(stream));
            } else if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
                int frame = begin(type, ACK, 0);
                out.put(payload, 0, type == PING ? payload.length : 0);
                end(frame);
            } else if (type == RST_STREAM || type == GOAWAY) {
                throw new IOException("etcd has reset a stream or the connection");
            }
        }
    }

    private ByteBuffer message(int stream) throws IOException {
        byte[] bytes = messages.remove(stream);
        if (bytes == null) {
            throw new IOException("etcd returned an error");
        }
        var message = ByteBuffer.wrap(bytes);
        int last = bytes.length - Short.BYTES;
        return message.getShort(last) == COUNT_OF_ONE ? message.limit(last) : message;
    }

    private int beginCall(int request, String path) {
        if (credit < CREDIT_BYTES) {
            int update = begin(WINDOW_UPDATE, 0, 0);
            out.putInt(CREDIT_BYTES);
            end(update);
            credit += CREDIT_BYTES;
        }
        int stream = 2 * request + 1;
        int headers = begin(HEADERS, END_HEADERS, stream);
        out.put(POST_AND_HTTP);
        putHeader(":path", path);
        putHeader(":authority", Server.HOST);
        putHeader("content-type", "application/grpc");
        putHeader("te", "trailers");
        end(headers);
        int data = begin(DATA, END_STREAM, stream);
        out.put((byte) 0).putInt(0);
        return data;
    }

    private void endCall(int frame) {
        int message = frame + FRAME_HEADER_BYTES + MESSAGE_HEADER_BYTES;
        out.putInt(message - Integer.BYTES, out.position() - message);
        end(frame);
    }

    /** The values of different headers differ, so they identify the table's entries. */
    private void putHeader(String name, String value) {
        int index = indexed.indexOf(value);
        if (index >= 0) {
            out.put((byte) (INDEXED | (STATIC_ENTRIES + 1 + index)));
            return;
        }
        indexed.addFirst(value);
        out.put(LITERAL_TO_INDEX);
        for (String text : List.of(name, value)) {
            out.put((byte) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void putField(byte tag, byte[] bytes) {
        out.put(tag);
        int length = bytes.length;
        for (; length > Byte.MAX_VALUE; length >>>= 7) {
            out.put((byte) (length | 0x80));
        }
        out.put((byte) length).put(bytes);
    }

    /** Writes a frame's header without its length, and returns its position. */
    private int begin(int type, int flags, int stream) {
        int frame = out.position();
        out.putInt(type).put((byte) flags).putInt(stream);
        return frame;
    }

    private void end(int frame) {
        out.putInt(frame, out.getInt(frame) | (out.position() - frame - FRAME_HEADER_BYTES) << 8);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }
}
