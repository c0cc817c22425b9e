package dev.logkv.server.type.stream;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.ReplyBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a stream.
 *
 * @param encoded the number of strings, and then alternating field names and values
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StreamEntry(StreamId id, byte[] encoded) {

    static byte[] encode(List<byte[]> strings) {
        int length = Varints.length(strings.size());
        for (byte[] string : strings) {
            length += Varints.prefixedLength(string);
        }
        ByteBuffer target = ByteBuffer.allocate(length);
        Varints.put(target, strings.size());
        strings.forEach(string -> Varints.putPrefixed(target, string));
        return target.array();
    }

    /** Writes the pair of the id and an array of the fields and values. */
    void writeTo(ReplyBuffer reply) {
        ByteBuffer source = ByteBuffer.wrap(encoded);
        reply.array(2);
        reply.bulk(id.toString());
        reply.array(Varints.get(source));
        while (source.hasRemaining()) {
            int length = (int) Varints.get(source);
            reply.bulk(encoded, source.position(), length);
            source.position(source.position() + length);
        }
    }

    /** Returns the fields and values in turn. */
    List<byte[]> strings() {
        ByteBuffer source = ByteBuffer.wrap(encoded);
        var strings = new ArrayList<byte[]>();
        for (long left = Varints.get(source); left > 0; left--) {
            strings.add(Varints.getPrefixed(source));
        }
        return strings;
    }
}
