package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.LogKV;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the {@link BatchLine.Part} lines of a large value with the put that follows them. */
final class ValueParts {

    private ValueParts() {}

    /**
     * Returns the put whose first part was just read.
     *
     * @throws BadRecordException if the parts do not end with a put, or are too long for a value
     */
    static Change.Put join(BatchLine.Part first, BatchReader lines)
            throws IOException, BadRecordException {
        try {
            return concatenate(first, lines);
        } catch (OutOfMemoryError e) {
            throw BadRecordException.outOfMemory(lines.place());
        }
    }

    private static Change.Put concatenate(BatchLine.Part first, BatchReader lines)
            throws IOException, BadRecordException {
        List<byte[]> parts = new ArrayList<>();
        long bytes = 0;
        @Nullable BatchLine line = first;
        for (; line instanceof BatchLine.Part(byte[] part); line = lines.next()) {
            bytes = checked(bytes + part.length, lines);
            parts.add(part);
        }
        if (!(line instanceof BatchLine.Operation(Change.Put put))) {
            throw BadRecordException.at(
                    lines.place(),
                    line == null
                            ? "the input ends inside a value"
                            : "a put must follow the parts of a value");
        }
        ByteBuffer value = ByteBuffer.allocate((int) checked(bytes + put.value().length, lines));
        parts.forEach(value::put);
        return new Change.Put(
                put.bucket(), put.key(), value.put(put.value()).array(), put.expiry());
    }

    private static long checked(long bytes, BatchReader lines) throws BadRecordException {
        if (bytes > LogKV.VALUE_BYTES_MAX) {
            throw BadRecordException.at(
                    lines.place(), "the value is longer than " + LogKV.VALUE_BYTES_MAX + " bytes");
        }
        return bytes;
    }
}
