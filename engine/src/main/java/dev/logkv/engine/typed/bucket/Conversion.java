package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.KeyCodec;
import dev.logkv.engine.typed.codec.Resolution;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts stored records with a sequence of migrations. Each migration decodes the bytes that its
 * predecessor has encoded, exactly as if the migrations had run one at a time and stored their
 * results. Immutable.
 */
final class Conversion<K> {

    /** One migration, with the codecs of the records before and after it. */
    record Link<K>(MigrationStep migration, RecordCodecs<K, ?> from, RecordCodecs<K, Object> to) {

        /** Returns the converted value, or null if the migration drops the record. */
        byte @Nullable [] convert(byte[] key, byte[] stored) {
            // Decode copies: a decoded value may share the array, and the migration's function may
            // modify the value.
            var resolution = new Resolution();
            Object old = from.decode(stored.clone(), resolution);
            if (resolution.hasUnknown()) {
                // Decode strictly, which throws an error that names the unknown component. The
                // migration would otherwise silently lose that component.
                old = from.values.decode(stored.clone());
            }
            MigrationStep.Converter converter = requireNonNull(migration.converter());
            KeyCodec<?> keys = converter.keys();
            return requireNonNull(
                            converter
                                    .function()
                                    .apply(keys == null ? key : keys.decode(key.clone()), old),
                            MigrationStep.NULL_RESULT)
                    .map(to.values::encode)
                    .orElse(null);
        }
    }

    final List<Link<K>> links;

    Conversion(List<Link<K>> links) {
        assert !links.isEmpty();
        this.links = links;
    }

    /** Returns the number of the first migration. */
    int first() {
        return links.getFirst().migration.number();
    }

    /**
     * Returns the number to record as {@link History.Run#number}: the target migration number,
     * negated if this conversion chains several migrations.
     */
    int runNumber() {
        return links.size() > 1 ? -to().migration : to().migration;
    }

    /** Returns the codecs of the stored records. */
    RecordCodecs<K, ?> from() {
        return links.getFirst().from;
    }

    /**
     * Returns the codecs of the converted records, which have the bucket's next migration number.
     */
    RecordCodecs<K, ?> to() {
        return links.getLast().to;
    }

    /** Returns the converted value, or null if a migration drops the record. */
    byte @Nullable [] convert(byte[] key, byte[] stored) {
        byte[] value = stored;
        for (int i = 0; value != null && i < links.size(); i++) {
            value = links.get(i).convert(key, value);
        }
        return value;
    }
}
