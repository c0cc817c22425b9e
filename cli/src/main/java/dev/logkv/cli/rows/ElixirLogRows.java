package dev.logkv.cli.rows;

import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.cli.record.BadRecordException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of the Elixir LogKV: consecutive big-endian entries without checksums. The last
 * entry of a key is its newest value.
 *
 * <pre>timestamp_ms u64 | key_size u16 | value_size u32 | key | value</pre>
 *
 * The timestamp is discarded. A truncated last entry is a torn tail: it is skipped, and {@link
 * #tornTail} returns its offset.
 */
final class ElixirLogRows implements Rows<Entry> {

    private static final int HEADER_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;

    private final InputStream in;
    private long start;
    private long end;
    private boolean isTorn;

    /** Creates a reader positioned before the first entry. */
    ElixirLogRows(InputStream in) {
        this.in = new BufferedInputStream(in, 64 << 10);
    }

    @Override
    public @Nullable Entry next() throws IOException, BadRecordException {
        if (isTorn) {
            return null;
        }
        start = end;
        byte[] header = in.readNBytes(HEADER_BYTES);
        if (header.length < HEADER_BYTES) {
            isTorn = header.length > 0;
            return null;
        }
        int keyBytes = Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(Long.BYTES));
        long valueBytes =
                Integer.toUnsignedLong(ByteBuffer.wrap(header).getInt(Long.BYTES + Short.BYTES));
        if (valueBytes > LogKV.VALUE_BYTES_MAX) {
            return skipTooLong(keyBytes, valueBytes);
        }
        // readNBytes allocates as it reads, so a corrupt size costs no memory.
        byte[] key = in.readNBytes(keyBytes);
        byte[] value = in.readNBytes((int) valueBytes);
        if (key.length < keyBytes || value.length < valueBytes) {
            isTorn = true;
            return null;
        }
        end += HEADER_BYTES + keyBytes + valueBytes;
        return new Entry(key, value, null);
    }

    /** Skips an oversized entry. If the input ends inside it, it is a torn tail instead. */
    private @Nullable Entry skipTooLong(int keyBytes, long valueBytes)
            throws IOException, BadRecordException {
        long bytes = keyBytes + valueBytes;
        long skipped = 0;
        while (skipped < bytes) {
            long step = in.skip(bytes - skipped);
            if (step == 0 && in.read() < 0) {
                isTorn = true;
                return null;
            }
            skipped += Math.max(1, step);
        }
        end += HEADER_BYTES + bytes;
        throw BadRecordException.overLimit(place(), "value", valueBytes, LogKV.VALUE_BYTES_MAX);
    }

    /** Returns the byte offset of the torn last entry, if the reader has reached one. */
    OptionalLong tornTail() {
        return isTorn ? OptionalLong.of(start) : OptionalLong.empty();
    }

    @Override
    public List<String> warnings() {
        return isTorn
                ? List.of("skipped the incomplete last entry at offset " + tornTail().getAsLong())
                : List.of();
    }

    @Override
    public String place() {
        return "offset " + start;
    }

    @Override
    public boolean isLog() {
        return true;
    }
}
