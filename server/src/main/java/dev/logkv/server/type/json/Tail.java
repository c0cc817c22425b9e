package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the large containers at the end of a document: the root, its last child, that
 * one's last child, and so on. It is stored in the key's body, so that an append or a read of the
 * last element scans nothing. Not thread-safe.
 */
final class Tail {
    /** The longest name that serves as a {@link Container#nameMax}. */
    static final int NAME_BYTES_MAX = 64;

    /** The order of quoted names in which counters and times ascend. */
    static final Comparator<byte[]> NAME_ORDER =
            Comparator.<byte[]>comparingInt(name -> name.length)
                    .thenComparing(Arrays::compareUnsigned);

    /**
     * A container that ends where the document does, apart from its ancestors' closing brackets.
     *
     * @param nameMax a quoted name that none of its members' exceeds, or an empty array if unknown
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Container(Place place, int count, byte[] nameMax) {
        /** Returns whether an object certainly has no member with a quoted name. */
        boolean lacks(byte[] name) {
            return nameMax.length > 0 && NAME_ORDER.compare(name, nameMax) > 0;
        }
    }

    private final List<Container> containers = new ArrayList<>(0);

    static Tail decode(byte[] body) {
        var tail = new Tail();
        ByteBuffer source = ByteBuffer.wrap(body);
        int rootCount = (int) Varints.get(source);
        tail.add(
                new Container(
                        Place.ROOT,
                        rootCount,
                        source.hasRemaining() ? Varints.getPrefixed(source) : Bytes.EMPTY));
        while (source.hasRemaining()) {
            var place =
                    new Place(
                            (int) Varints.get(source),
                            (int) Varints.get(source),
                            (int) Varints.get(source));
            tail.add(new Container(place, (int) Varints.get(source), Varints.getPrefixed(source)));
        }
        return tail;
    }

    /** Encodes the containers, of which the root must be one. */
    byte[] encode() {
        var body = new ByteArrayOutputStream();
        for (Container each : containers) {
            Place place = each.place();
            body.writeBytes(
                    place.isRoot()
                            ? Varints.encode(each.count())
                            : Varints.encode(
                                    place.entry(), place.value(), place.depth(), each.count()));
            if (containers.size() > 1 || each.nameMax().length > 0) {
                body.writeBytes(Varints.encode(each.nameMax().length));
                body.writeBytes(each.nameMax());
            }
        }
        return body.toByteArray();
    }

    /** Returns the containers, outermost first. */
    List<Container> containers() {
        return containers;
    }

    /** Returns the container at a depth, or null if it is not known. */
    @Nullable Container at(int depth) {
        for (int i = 0; i < containers.size(); i++) {
            if (containers.get(i).place().depth() == depth) {
                return containers.get(i);
            }
        }
        return null;
    }

    /** Returns what is known about a value, or null. */
    @Nullable Container of(Place place) {
        Container known = at(place.depth());
        return known != null && known.place().value() == place.value() ? known : null;
    }

    void add(Container container) {
        containers.removeIf(each -> each.place().depth() == container.place().depth());
        containers.add(container);
        containers.sort(Comparator.comparingInt(each -> each.place().depth()));
    }
}
