package dev.logkv.jcache;

import java.lang.reflect.Field;

/**
 * Special cases for Hibernate, which is detected by class and cache names and is not a dependency.
 */
final class Hibernate {

    private static final String PACKAGE = "org.hibernate.cache.";

    /**
     * The stack depth searched for Hibernate's region factory. Allows for a proxy around the
     * manager.
     */
    private static final int FRAMES_MAX = 12;

    private Hibernate() {}

    static boolean isCalling() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.limit(FRAMES_MAX)
                                .anyMatch(frame -> frame.getClassName().startsWith(PACKAGE)));
    }

    /**
     * Returns whether this is the cache in which Hibernate records when each database table last
     * changed. If that cache lost an entry, Hibernate would serve stale query results.
     */
    static boolean isTimestampsRegion(String cache) {
        return cache.endsWith("default-update-timestamps-region")
                || cache.endsWith(PACKAGE + "spi.TimestampsRegion")
                || cache.endsWith(PACKAGE + "spi.UpdateTimestampsCache");
    }

    /**
     * Whether a field of a key holds a precomputed hash code. It is not part of the key's identity,
     * and it differs between runs if the entity's id contains an enum.
     */
    static boolean isCachedHashCode(Field field) {
        return owns(field.getDeclaringClass()) && field.getName().equals("hashCode");
    }

    /** Whether this is the key of an entity, a collection or a natural id, and not of a query. */
    static boolean isEntityKey(Class<?> type) {
        return type.getPackageName().equals(PACKAGE + "internal") && type.getName().contains("Key");
    }

    static boolean owns(Class<?> type) {
        return type.getName().startsWith("org.hibernate.");
    }
}
