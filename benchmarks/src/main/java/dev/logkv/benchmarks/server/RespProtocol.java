package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** SET and GET in RESP2. Encoding a request allocates nothing. */
public final class RespProtocol implements Protocol {

    private static final byte[] SET = ascii("*3\r\n$3\r\nSET\r\n");
    private static final byte[] GET = ascii("*2\r\n$3\r\nGET\r\n");
    private static final byte[] END = ascii("\r\n");

    private final ByteBuffer out;
    private int received;

    RespProtocol(ByteBuffer out) {
        this.out = out;
    }

    @Override
    public void write(int request, byte[] key, byte[] value) {
        out.put(SET);
        putBulk(key);
        putBulk(value);
    }

    @Override
    public void read(int request, byte[] key) {
        out.put(GET);
        putBulk(key);
    }

    @Override
    public void receive(ByteBuffer in, Replies replies) throws IOException {
        for (int end; (end = replyEnd(in)) >= 0; ) {
            int start = in.position();
            ByteBuffer reply = in.slice(start, end - start - END.length);
            if (reply.get(0) != '+' && (reply.get(0) != '$' || reply.get(1) == '-')) {
                throw new IOException(
                        "unexpected reply: " + StandardCharsets.US_ASCII.decode(reply));
            }
            in.position(end);
            replies.accept(received++, reply);
        }
    }

    /** Returns the end of the line or bulk string at the position; -1 if it is incomplete. */
    static int replyEnd(ByteBuffer in) {
        int start = in.position();
        int end = start;
        do {
            if (end == in.limit()) {
                return -1;
            }
        } while (in.get(end++) != '\n');
        if (in.get(start) != '$' || in.get(start + 1) == '-') {
            return end;
        }
        int length = 0;
        for (int at = start + 1; at < end - END.length; at++) {
            length = 10 * length + in.get(at) - '0';
        }
        end += length + END.length;
        return end <= in.limit() ? end : -1;
    }

    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private void putBulk(byte[] bytes) {
        putDigits(out.put((byte) '$'), bytes.length);
        out.put(END).put(bytes).put(END);
    }

    private static void putDigits(ByteBuffer out, int number) {
        if (number >= 10) {
            putDigits(out, number / 10);
        }
        out.put((byte) ('0' + number % 10));
    }
}
