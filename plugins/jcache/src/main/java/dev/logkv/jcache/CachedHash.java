package dev.logkv.jcache;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The ways in which an object keeps its hash code in a field. Some of them give a deserialized copy
 * another hash code than an equal object has.
 */
enum CachedHash {
    /** The object computes its hash code, or caches it for one JVM run. */
    SOUND,

    /**
     * The field is serialized. It is outdated in the next run if it depends on an enum or class.
     */
    SERIALIZED,

    /** Only the constructor sets the field, and deserialization has left it 0. */
    LOST;

    /** The {@code int} fields of a class that have "hash" in their names. */
    private static final ClassValue<List<Field>> FIELDS =
            new ClassValue<>() {
                @Override
                protected List<Field> computeValue(Class<?> type) {
                    List<Field> fields = new ArrayList<>();
                    for (Class<?> level = type;
                            level != null
                                    && !Serialization.isOfJdk(level)
                                    && !Hibernate.owns(level);
                            level = level.getSuperclass()) {
                        for (Field field : level.getDeclaredFields()) {
                            if (field.getType() == int.class
                                    && !Modifier.isStatic(field.getModifiers())
                                    && field.getName().toLowerCase(Locale.ROOT).contains("hash")
                                    && field.trySetAccessible()) {
                                fields.add(field);
                            }
                        }
                    }
                    return List.copyOf(fields);
                }
            };

    /** Classifies a part of a deserialized key. */
    static CachedHash of(Object part) {
        for (Field field : FIELDS.get(part.getClass())) {
            int hash = part.hashCode();
            int modifiers = field.getModifiers();
            if (!Integer.valueOf(hash).equals(CanonicalForm.read(field, part))) {
                continue;
            }
            if (!Modifier.isTransient(modifiers)) {
                return SERIALIZED;
            }
            if (hash == 0 && Modifier.isFinal(modifiers)) {
                return LOST;
            }
        }
        return SOUND;
    }
}
