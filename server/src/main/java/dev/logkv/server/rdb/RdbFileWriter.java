package dev.logkv.server.rdb;

import dev.logkv.server.resp.Text;
import java.util.Locale;
import java.util.function.Consumer;

/** Writes an RDB file in the encodings of one Redis or Valkey version. Not thread-safe. */
public final class RdbFileWriter {

    private final PayloadWriter out;

    /**
     * Writes the header.
     *
     * @param format a server whose version of the format the file declares
     */
    public RdbFileWriter(Consumer<byte[]> target, RdbServer server, RdbServer format, long millis) {
        out = new PayloadWriter(target, server);
        int version = format.formatVersion();
        String magic = version >= Codes.VALKEY_9_0 ? "VALKEY" : "REDIS0";
        out.raw(Text.bytes(String.format(Locale.ROOT, "%s%03d", magic, version)));
        if (server.isKnown()) {
            property(server.toProperty().name(), Text.bytes(server.version()));
        }
        property("ctime", Text.bytes(Long.toString(millis / 1000)));
    }

    /** Writes a search index as a property, which Redis and Valkey skip. */
    public void index(RdbIndex index) {
        property(RdbIndex.PROPERTY, index.encode());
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

    private void property(String name, byte[] value) {
        out.fixed(Codes.PROPERTY, 1);
        out.string(Text.bytes(name));
        out.string(value);
    }
}
