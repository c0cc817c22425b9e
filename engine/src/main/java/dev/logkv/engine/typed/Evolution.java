package dev.logkv.engine.typed;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of a schema that would misread stored bytes without an error. Whether the bytes
 * can be decoded at all is left to the codec, which sees the records that are really stored.
 */
public final class Evolution {

    /** The pairs of kinds whose encodings differ in length, so that {@link Resolution} tells. */
    private static final Set<String> WIDENED =
            Set.of("int long", "long int", "float double", "double float");

    private final boolean isKey;
    private final boolean isRollback;

    private Evolution(boolean isKey, boolean isRollback) {
        this.isKey = isKey;
        this.isRollback = isRollback;
    }

    /** Returns why a key codec does not fit the stored keys, with the remedy, or null. */
    public static @Nullable String ofKeys(Schema declared, Schema stored) {
        return new Evolution(true, false).problem("the key", declared, stored);
    }

    /**
     * Returns why a codec would misread stored values, with the remedy, or null.
     *
     * @param stored a schema that may be stored, or the {@linkplain Schema#union union} of all
     * @param isRollback whether the declared schema may take back a name or a position that a later
     *     one has given up
     */
    public static @Nullable String ofValues(Schema declared, Schema stored, boolean isRollback) {
        return new Evolution(false, isRollback).problem("the value", declared, stored);
    }

    private @Nullable String problem(String place, Schema own, Schema stored) {
        if (!isKey && own.kind().equals(Schema.KEY)) { // its parts have no lengths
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
