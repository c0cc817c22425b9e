package dev.logkv.kafka.streams;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.query.Position;

/**
 * The commit metadata of a state store. A transactional store writes it in the same batch as the
 * data that it commits.
 *
 * @param version the format version of this record and of the bucket; see
 *     docs/format/kafka-streams.md
 * @param layout the encoding of the bucket's entries
 * @param isDirty whether uncommitted writes may have followed this commit
 * @param offsets the committed changelog offsets, which Kafka Streams reads back
 * @param position the committed input offsets, for interactive queries
 */
record CommitRecord(
        int version,
        Layout layout,
        boolean isDirty,
        Map<TopicPartition, Long> offsets,
        Position position) {

    /**
     * The offset that Kafka Streams commits for a store that contains nothing from its changelog.
     * It would treat a store with no offset at all as corrupt.
     */
    static final long OFFSET_UNKNOWN = -4;

    /** The format version that this release writes. On disk: never renumber. */
    private static final int VERSION = 2;

    static CommitRecord empty(Layout layout) {
        return new CommitRecord(VERSION, layout, false, Map.of(), Position.emptyPosition());
    }

    boolean isCurrent() {
        return version == VERSION;
    }

    boolean isWithoutOffsets() {
        return offsets.values().stream().allMatch(offset -> offset == OFFSET_UNKNOWN);
    }

    /** Returns a copy with the dirty flag set. */
    CommitRecord asDirty() {
        return new CommitRecord(version, layout, true, offsets, position);
    }

    /** Returns the record of a bucket that was migrated to a layout and the current version. */
    CommitRecord withLayout(Layout next) {
        return new CommitRecord(VERSION, next, isDirty, offsets, position);
    }

    /**
     * Returns the offsets after a commit.
     *
     * @param changes the new offsets; a null value removes an offset, and an empty map removes all
     */
    Map<TopicPartition, Long> offsetsAfter(Map<TopicPartition, Long> changes) {
        if (changes.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> next = new HashMap<>(offsets);
        changes.forEach((partition, offset) -> {
            if (offset == null) {
                next.remove(partition);
            } else {
                next.put(partition, offset);
            }
        });
        return next;
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeUTF(layout.values().name());
            out.writeLong(layout.keys() == null ? 0 : layout.keys().sliceMillis());
            out.writeInt(layout.keys() == null ? 0 : layout.keys().suffixBytes());
            out.writeBoolean(isDirty);
            out.writeBoolean(layout.hasTimeIndex());
            out.writeInt(offsets.size());
            for (Map.Entry<TopicPartition, Long> offset : offsets.entrySet()) {
                write(out, offset.getKey().topic(), offset.getKey().partition(), offset.getValue());
            }
            for (String topic : position.getTopics()) {
                for (var offset : position.getPartitionPositions(topic).entrySet()) {
                    write(out, topic, offset.getKey(), offset.getValue());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, String topic, int partition, long offset)
            throws IOException {
        out.writeUTF(topic);
        out.writeInt(partition);
        out.writeLong(offset);
    }

    static CommitRecord decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readByte();
            if (version < 1 || version > VERSION) {
                throw new IllegalStateException(
                        "a newer release wrote this state store (version " + version + ")");
            }
            ValueFormat values = ValueFormat.valueOf(in.readUTF());
            TimedKeys keys = new TimedKeys(in.readLong(), in.readInt());
            boolean isDirty = in.readBoolean();
            boolean hasTimeIndex = false;
            if (version == 1) {
                in.skipNBytes(Long.BYTES); // the stream time
            } else {
                hasTimeIndex = in.readBoolean();
            }
            Layout layout = new Layout(values, keys.sliceMillis() == 0 ? null : keys, hasTimeIndex);
            Map<TopicPartition, Long> offsets = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                offsets.put(new TopicPartition(in.readUTF(), in.readInt()), in.readLong());
            }
            Position position = Position.emptyPosition();
            while (in.available() > 0) {
                position.withComponent(in.readUTF(), in.readInt(), in.readLong());
            }
            return new CommitRecord(version, layout, isDirty, offsets, position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
