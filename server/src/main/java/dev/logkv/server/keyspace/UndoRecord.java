package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The writes that reverse one commit of an {@link UndoLog}. Expiry times are not encoded. */
public record UndoRecord(String bucket, List<Write> writes) {

    /** The start of their keys in {@link Layout#STATE}. On disk: never change. */
    public static final Range KEYS = Range.prefix(Text.bytes("undo"));

    public static UndoRecord decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        String bucket = Text.of(Varints.getPrefixed(source));
        var writes = new ArrayList<Write>();
        while (source.hasRemaining()) {
            byte[] key = Varints.getPrefixed(source);
            byte[] value = source.get() == 0 ? null : Varints.getPrefixed(source);
            writes.add(new Write(key, value, Write.NO_DEADLINE, 0));
        }
        return new UndoRecord(bucket, writes);
    }

    /** Decodes only the bucket, from the start of a record. */
    public static String bucketOf(byte[] start) {
        return Text.of(Varints.getPrefixed(ByteBuffer.wrap(start)));
    }

    public byte[] encode() {
        byte[] name = Text.bytes(bucket);
        int length = Varints.prefixedLength(name);
        for (Write write : writes) {
            byte[] value = write.value();
            length +=
                    Varints.prefixedLength(write.key())
                            + 1
                            + (value == null ? 0 : Varints.prefixedLength(value));
        }
        ByteBuffer target = ByteBuffer.allocate(length);
        Varints.putPrefixed(target, name);
        for (Write write : writes) {
            byte[] value = write.value();
            Varints.putPrefixed(target, write.key());
            target.put((byte) (value == null ? 0 : 1));
            if (value != null) {
                Varints.putPrefixed(target, value);
            }
        }
        return target.array();
    }
}
