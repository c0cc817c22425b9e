package dev.logkv.engine.tool;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.engine.typed.bucket.History;
import dev.logkv.engine.typed.bucket.Rows;
import dev.logkv.engine.typed.codec.KeyOrder;
import dev.logkv.engine.typed.codec.Schema;
import dev.logkv.engine.typed.codec.SchemaCodec;
import dev.logkv.engine.typed.codec.SchemaEncoder;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and encodes the entries of a typed bucket by its recorded codecs, without the program's
 * classes. A record decodes to a map from component names to values, and the output of a custom
 * codec stays a byte array. Malformed input causes an {@link IllegalArgumentException}.
 * Thread-safe.
 */
public final class StoredCodecs {

    private final Schema keys;
    private final Schema values;

    private StoredCodecs(History history) {
        this.keys = history.keys();
        this.values = history.values();
    }

    /**
     * Returns the codecs of a bucket, or null if it was never opened as a typed bucket.
     *
     * @throws IllegalStateException if a migration of the bucket is unfinished
     */
    public static @Nullable StoredCodecs of(LogKV db, String bucket) {
        // Avoid loading the History class unless the store has typed buckets. Most stores have
        // none, and its initialization slows down a short command.
        Bucket types = bucket.isEmpty() ? null : db.findBucket(Rows.TYPES);
        History history = types == null ? null : History.read(types, bucket);
        if (history != null && history.isMigrating()) {
            throw new IllegalStateException(
                    "a migration of bucket '%s' is unfinished; let its program open the bucket to finish it"
                            .formatted(bucket));
        }
        return history == null ? null : new StoredCodecs(history);
    }

    public Type keys() {
        return new Type(keys, true);
    }

    public Type values() {
        return new Type(values, true);
    }

    /** The codec of a bucket's keys or of its values. */
    public static final class Type {

        private final Schema schema;
        private final boolean checksQuotes;

        Type(Schema schema, boolean checksQuotes) {
            this.schema = schema;
            this.checksQuotes = checksQuotes;
        }

        /**
         * Returns a variant of this codec that also accepts numbers and booleans given as strings.
         */
        public Type lenient() {
            return new Type(schema, false);
        }

        public Object decode(byte[] bytes) {
            return SchemaCodec.decode(schema, bytes);
        }

        /** Decodes a value, and calls a listener for each record in it that lacks a component. */
        public Object decode(byte[] bytes, Runnable onPartial) {
            return SchemaCodec.decode(schema, bytes, onPartial);
        }

        /** Returns whether {@link #decode} accepts these bytes. */
        public boolean reads(byte[] bytes) {
            try {
                decode(bytes);
                return true;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        /**
         * Encodes a tree of lists, maps and scalars. A scalar may be given as its text.
         *
         * @param checksConstants whether to reject an enum constant that the recorded schema does
         *     not list
         * @throws IllegalStateException if the recorded schema lacks details needed to encode the
         *     tree
         */
        public byte[] encode(Object tree, boolean checksConstants) {
            return new SchemaEncoder(checksConstants, checksQuotes)
                    .encode(schema, tree, () -> null);
        }

        /**
         * Encodes a new value, given as a tree of lists, maps and scalars. If the tree omits a
         * record component, that component is copied from the stored value.
         *
         * @param stored supplies the overwritten value or null; called only if a component is
         *     omitted
         */
        public byte[] merge(Object tree, Supplier<byte @Nullable []> stored) {
            return new SchemaEncoder(true, checksQuotes)
                    .encode(schema, tree, () -> decodeStored(stored.get()));
        }

        private @Nullable Object decodeStored(byte @Nullable [] stored) {
            try {
                return stored == null ? null : decode(stored);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the stored record cannot be decoded, so give all components, or first delete it",
                        e);
            }
        }

        /** Encodes a bound: a key, or the leading components of a composite one. */
        public byte[] encodeBound(Object tree) {
            return new SchemaEncoder(false, false).encodeBound(schema, tree);
        }

        /** Throws if the key has a descending component and the bounds are in the wrong order. */
        public void checkRange(byte[] from, byte[] to) {
            order().checkRange(
                            new KeyOrder.Bound(from, false, null, false),
                            new KeyOrder.Bound(to, false, null, false));
        }

        /**
         * Returns the prefix of the group that a bound of a composite key names, such as a symbol.
         * It is empty if the bound names none.
         *
         * @param isKey whether the bound has all components
         */
        public byte[] groupOf(byte[] bound, boolean isKey) {
            return order().groupOf(new KeyOrder.Bound(bound, false, null, isKey));
        }

        private KeyOrder<?> order() {
            return new KeyOrder<>(SchemaCodec.keyCodec(schema));
        }

        /**
         * Returns the kind of the top-level schema, such as "string" or "record";
         * docs/format/typed-buckets.md lists the kinds.
         */
        public String kind() {
            return schema.kind();
        }

        /**
         * Returns the kind of a scalar type, ignoring "reversed" and "nullable" wrappers. Returns
         * the empty string for any other type.
         */
        public String scalarKind() {
            String kind = inner().kind();
            return inner().parts().isEmpty() && !isRecord() && !kind.startsWith("up") ? kind : "";
        }

        private Schema inner() {
            Schema inner = schema;
            while (inner.kind().equals("reversed") || inner.kind().equals("nullable")) {
                inner = inner.parts().getFirst();
            }
            return inner;
        }

        /** Returns the name of this component, or the empty string. */
        public String name() {
            return schema.label();
        }

        /** Returns whether this is a record, positional or named. */
        public boolean isRecord() {
            return kind().equals("record") || kind().equals("named");
        }

        /** Returns the components of a record or of a composite key, in order. */
        public List<Type> components() {
            return inner().parts().stream()
                    .filter(Schema::isComponent)
                    .map(part -> new Type(part, checksQuotes))
                    .toList();
        }

        /** Returns the current name of a record's component, given that name or a former one. */
        public String currentName(String name) {
            Schema part = schema.part(name);
            return part == null ? name : part.label();
        }

        /** Returns whether the type has no null. */
        public boolean isRequired() {
            return schema.isRequired();
        }

        /** Returns the constants of an enum, or else an empty list. */
        public List<String> constants() {
            return inner().constants();
        }

        /** Checks the text of a scalar, and returns it as a node of a tree for {@link #encode}. */
        public Object parse(String text) {
            return new SchemaEncoder(true, false).parse(inner(), text);
        }

        /** Returns input of the right form, for messages. */
        public String example() {
            return SchemaEncoder.example(inner());
        }

        public boolean isCompositeKey() {
            return schema.isCompositeKey();
        }

        /** Returns a description for messages. */
        @Override
        public String toString() {
            return schema.plain().toString();
        }
    }
}
