package dev.logkv.engine.typed.codec;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects schema changes that would make a codec silently misread stored data.
 *
 * <p>The <em>declared</em> schema describes the codec that the application uses now, and the
 * <em>stored</em> schema a codec that wrote the data. Some differences cause no decoding error: if
 * two {@code int} components of a positional record are swapped, old values decode with their
 * numbers exchanged. This class walks both schemas together, and reports changed types, moved
 * components, and reused names or positions.
 *
 * <p>Changes that the codec itself detects, such as a different type tag in a named record, are
 * left to the codec. They matter only if an affected record is actually stored.
 */
public final class Evolution {

    /**
     * The type changes that are allowed in values. Each entry is a declared kind followed by a
     * stored kind. The two encodings differ in length, so neither is misread: {@link Resolution}
     * widens a stored int to a declared long, and decoding a stored long as an int throws. The same
     * holds for float and double.
     */
    private static final Set<String> WIDENED =
            Set.of("int long", "long int", "float double", "double float");

    private final boolean isKey;
    private final boolean isRollback;

    private Evolution(boolean isKey, boolean isRollback) {
        this.isKey = isKey;
        this.isRollback = isRollback;
    }

    /**
     * Checks a key schema against the schema of the stored keys. Returns a message with the
     * incompatibility and its remedy, or null if the schemas are compatible.
     */
    public static @Nullable String ofKeys(Schema declared, Schema stored) {
        return new Evolution(true, false).problem("the key", declared, stored);
    }

    /**
     * Checks whether a codec with the declared schema would misread stored values. Returns a
     * message with the problem and its remedy, or null if there is no problem.
     *
     * @param stored a schema that stored values may have, or the {@linkplain Schema#union union} of
     *     all those schemas
     * @param isRollback whether to allow names and positions that a later schema has removed or
     *     renamed, as is needed when the application returns to an earlier schema
     */
    public static @Nullable String ofValues(Schema declared, Schema stored, boolean isRollback) {
        return new Evolution(false, isRollback).problem("the value", declared, stored);
    }

    /**
     * Compares two schemas recursively, and returns the first incompatibility, or null.
     *
     * @param place the location within the key or value, for the message
     * @param own the declared schema
     */
    private @Nullable String problem(String place, Schema own, Schema stored) {
        // Check a composite key by the stricter rules for keys, even when it is nested in a value.
        // Key parts have no length prefixes, so a decoder could not tell an int from a long.
        if (!isKey && own.kind().equals(Schema.KEY)) {
            return new Evolution(true, isRollback).problem(place, own, stored);
        }
        if (!isKey && WIDENED.contains(own.kind() + " " + stored.kind())) {
            return null;
        }
        if (!own.kind().equals(stored.kind())
                || (own.kind().equals(Schema.KEY) && own.parts().size() != stored.parts().size())) {
            return "%s is stored as %s, but declared as %s; keep its type"
                    .formatted(place, stored.plain().labeled(""), own.plain().labeled(""));
        }
        for (int i = 0; i < stored.parts().size(); i++) {
            Schema part = stored.parts().get(i);
            String inner =
                    part.label().isEmpty() ? place : "component " + part.label() + " of " + place;
            String problem =
                    own.isByName() ? byName(inner, own, part) : byPosition(inner, own, part, i);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /**
     * Checks a stored part of a named record or sealed interface against the declared part with the
     * same name. Returns the incompatibility, or null.
     */
    private @Nullable String byName(String place, Schema record, Schema stored) {
        Schema own = record.part(stored.label());
        if (own == null) {
            return null;
        }
        boolean isRemoved = own.kind().equals(Schema.REMOVED);
        if (stored.kind().equals(Schema.REMOVED)) {
            return isRemoved || isRollback
                    ? null
                    : place
                            + " was removed, and old records may still have it; choose another name";
        }
        if (stored.kind().equals(Schema.NOW)) {
            String name = stored.parts().getFirst().kind();
            Schema heir = record.part(name);
            return isRollback
                            || heir == null
                            || heir.equals(own)
                            || (isRemoved && heir.kind().equals(Schema.REMOVED))
                    ? null
                    : "%s was renamed to %s, and old records may still have it; keep the old name in the @FormerNames of the renamed component"
                            .formatted(place, name);
        }
        String ownTag = own.tag();
        String storedTag = stored.tag();
        boolean tagsDiffer =
                ownTag != null && storedTag != null && !TypeTags.reads(ownTag, storedTag);
        return isRemoved || tagsDiffer ? null : problem(place, own, stored);
    }

    /**
     * Checks a stored part against the declared part at the same position. Returns the
     * incompatibility, or null.
     */
    private @Nullable String byPosition(String place, Schema record, Schema stored, int position) {
        Schema own = position < record.parts().size() ? record.parts().get(position) : null;
        if (own == null || !own.label().equals(stored.label())) {
            if (record.part(stored.label()) != null) {
                return place + " has moved, but is stored by its position; keep the order";
            }
            if (own != null && !isRollback && stored.notes().containsKey(Schema.EARLIER)) {
                return "%s may still be stored where %s is declared; declare the former component again, before the latter"
                        .formatted(place, own.label());
            }
        }
        return own == null ? null : problem(place, own, stored);
    }
}
