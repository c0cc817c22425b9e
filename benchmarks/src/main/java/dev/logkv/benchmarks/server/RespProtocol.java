package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** SET and GET in RESP2. */
final class RespProtocol implements Protocol {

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
        while (true) {
            int start = in.position();
            int next = start;
            do {
                if (next == in.limit()) {
                    return;
                }
            } while (in.get(next++) != '\n');
            var line = new byte[next - start - END.length];
            in.get(start, line);
            if (line[0] == '$' && line[1] != '-') {
                next += END.length + Integer.parseInt(text(line).substring(1));
            } else if (line[0] != '+') {
                throw new IOException("unexpected reply: " + text(line));
            }
            if (next > in.limit()) {
                return;
            }
            in.position(next);
            replies.accept(received++, in.slice(start, next - start - END.length));
        }
    }

    private void putBulk(byte[] bytes) {
        out.put(ascii("$" + bytes.length)).put(END).put(bytes).put(END);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
