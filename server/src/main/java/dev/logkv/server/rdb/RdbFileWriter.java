package dev.logkv.server.rdb;

import dev.logkv.server.resp.Text;
import java.util.Locale;
import java.util.function.Consumer;

/** Writes an RDB file in the oldest version that has its types. Not thread-safe. */
public final class RdbFileWriter {

    private final PayloadWriter out;

    /** Writes the header. */
    public RdbFileWriter(
            Consumer<byte[]> target,
            boolean hasStreamsOrLibraries,
            boolean hasFieldDeadlines,
            long millis) {
        out = new PayloadWriter(target);
        int version =
                hasFieldDeadlines
                        ? Codes.REDIS_7_4
                        : hasStreamsOrLibraries ? Codes.REDIS_7_0 : Codes.REDIS_5_0;
        out.raw(Text.bytes(String.format(Locale.ROOT, "REDIS%04d", version)));
        out.fixed(Codes.PROPERTY, 1);
        out.string(Text.bytes("ctime"));
        out.string(Text.bytes(Long.toString(millis / 1000)));
    }

    public void library(byte[] code) {
        out.fixed(Codes.LIBRARY, 1);
        out.string(code);
    }

    public void database(int index) {
        out.fixed(Codes.DATABASE, 1);
        out.length(index);
    }

    /** Begins a key, and returns the writer for its value. */
    public PayloadWriter key(byte[] name, long deadline) {
        if (deadline != RdbValue.NO_DEADLINE) {
            out.fixed(Codes.DEADLINE_MILLIS, 1);
            out.fixed(deadline, Long.BYTES);
        }
        out.nameNextValue(name);
        return out;
    }

    public void finish() {
        out.fixed(Codes.END, 1);
        out.checksum();
    }
}
