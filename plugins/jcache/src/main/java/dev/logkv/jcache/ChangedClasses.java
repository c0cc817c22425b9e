package dev.logkv.jcache;

import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.Serializable;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds changes to a class that Java serialization tolerates. For a record, or a class with a fixed
 * {@code serialVersionUID}, it sets an added or renamed field to null or 0 without an error.
 */
final class ChangedClasses {

    private ChangedClasses() {}

    /**
     * Returns a class whose current fields differ from those in a serialization stream, or null.
     *
     * @param read the classes in the stream, each with its descriptor from the stream
     */
    static @Nullable Class<?> find(Map<Class<?>, ObjectStreamClass> read) {
        for (Map.Entry<Class<?>, ObjectStreamClass> entry : read.entrySet()) {
            Class<?> type = entry.getKey();
            if (type.isArray() || Serialization.isOfJdk(type)) {
                continue;
            }
            ObjectStreamClass present = ObjectStreamClass.lookup(type);
            Class<?> parent = type.getSuperclass();
            boolean hasNewParent =
                    parent != null
                            && Serializable.class.isAssignableFrom(parent)
                            && !read.containsKey(parent);
            if (hasNewParent
                    || (present != null
                            && !isSame(present.getFields(), entry.getValue().getFields()))) {
                return type;
            }
        }
        return null;
    }

    /** Compares two field lists. Serialization sorts both in the same order. */
    private static boolean isSame(ObjectStreamField[] present, ObjectStreamField[] stored) {
        boolean isSame = present.length == stored.length;
        for (int i = 0; isSame && i < present.length; i++) {
            isSame =
                    present[i].getName().equals(stored[i].getName())
                            && present[i].getTypeCode() == stored[i].getTypeCode()
                            && Objects.equals(
                                    present[i].getTypeString(), stored[i].getTypeString());
        }
        return isSame;
    }
}
