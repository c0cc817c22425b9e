package dev.logkv.jcache;

import dev.logkv.Codec;
import java.io.Externalizable;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a serializable key so that equal keys have equal bytes in every JVM run. Java
 * serialization does not guarantee that: it records object identity, a collection's class and
 * capacity, and the iteration order of sets and maps. Hash codes cannot be used either, since those
 * of enums and classes differ between runs.
 *
 * <p>The form is only hashed, never decoded, but it is part of the on-disk format: see
 * docs/format/jcache.md.
 */
final class CanonicalForm {

    /** The maximum nesting depth of a key. A deeper key probably has a reference cycle. */
    private static final int DEPTH_MAX = 64;

    /**
     * The most objects that are visited for one key. Without a limit, the encoding could grow
     * exponentially if a key has shared references.
     */
    private static final int NODES_MAX = 1 << 18;

    /** Packages whose collections are known to compare only their elements in {@code equals}. */
    private static final Pattern COLLECTION_LIBRARIES =
            Pattern.compile("(java|kotlin|com\\.google\\.common)\\..*");

    private static final ClassValue<Boolean> HAS_STANDARD_EQUALS =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    try {
                        Class<?> owner = type.getMethod("equals", Object.class).getDeclaringClass();
                        return COLLECTION_LIBRARIES.matcher(owner.getName()).matches();
                    } catch (NoSuchMethodException e) {
                        throw new IllegalStateException("every class has equals", e);
                    }
                }
            };

    /** Classes whose instances are equal if and only if their {@code toString} results are. */
    private static final Set<Class<?>> TEXTUAL =
            Set.of(
                    String.class,
                    Boolean.class,
                    Character.class,
                    Byte.class,
                    Short.class,
                    Integer.class,
                    Long.class,
                    Float.class,
                    Double.class,
                    BigInteger.class,
                    BigDecimal.class,
                    UUID.class);

    private static final Set<String> CUSTOM_FORMS =
            Set.of("writeObject", "writeReplace", "serialPersistentFields");

    /** The serialized fields of a class; empty if it does not use default serialization. */
    private static final ClassValue<Optional<List<Field>>> FIELDS =
            new ClassValue<>() {
                @Override
                protected Optional<List<Field>> computeValue(Class<?> type) {
                    return fieldsOf(type);
                }
            };

    /**
     * Whether a class compares by value, and serializes everything that its {@code equals} can see.
     */
    private static final ClassValue<Boolean> COMPLETE =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    if (FIELDS.get(type).isEmpty()) {
                        return type.isArray() || type.getPackageName().equals("java.time");
                    }
                    boolean hasEquals = false;
                    for (Class<?> level = type;
                            level != null && level != Object.class;
                            level = level.getSuperclass()) {
                        boolean isSerializable = Serializable.class.isAssignableFrom(level);
                        if (Arrays.stream(level.getDeclaredFields())
                                .anyMatch(field -> isHiddenState(field, isSerializable))) {
                            return false;
                        }
                        hasEquals |=
                                Arrays.stream(level.getDeclaredMethods())
                                        .anyMatch(method -> method.getName().equals("equals"));
                    }
                    return hasEquals;
                }
            };

    private final Codec<Object> serialization;

    private int nodes;

    /** Whether all parts so far are {@link #COMPLETE}. */
    private boolean isComplete = true;

    /** Whether all parts so far have the same form as every object that equals them. */
    private boolean isExact = true;

    /**
     * Whether a part so far is an enum constant or a class, whose hash code differs between runs.
     */
    private boolean hasIdentityHash;

    /** The parts so far that are not values, arrays or standard collections. */
    private final List<Object> objects = new ArrayList<>();

    private final byte[] identity;

    private CanonicalForm(Object key, Codec<Object> serialization) {
        this.serialization = serialization;
        this.identity = encodeKey(key);
    }

    static CanonicalForm of(Object key, Codec<Object> serialization) {
        return new CanonicalForm(key, serialization);
    }

    /** Returns the stored form of the key, whose id is the digest of its canonical form. */
    StoredKey storedKey(byte[] bytes) {
        return new StoredKey(StoredKey.hashed(identity, bytes).id(), bytes, isComplete, isExact);
    }

    /** Whether every equal key is known to have this form. */
    boolean isExact() {
        return isExact;
    }

    /** Whether a deserialized key has cached a hash code that equal keys may not have. */
    boolean hasOutdatedHash() {
        return objects.stream()
                .map(CachedHash::of)
                .anyMatch(hash ->
                        hash == CachedHash.LOST
                                || (hash == CachedHash.SERIALIZED && hasIdentityHash));
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible", e);
        }
    }

    private byte[] encodeKey(Object key) {
        try {
            return encode(key, 0);
        } catch (TooLarge ignored) {
            isComplete = false;
            isExact = false;
            return node('X', List.of(serialization.encode(key)));
        }
    }

    private byte[] encode(@Nullable Object part, int depth) {
        if (depth > DEPTH_MAX || ++nodes > NODES_MAX) {
            throw new TooLarge();
        }
        hasIdentityHash |= part instanceof Enum || part instanceof Class;
        return switch (part) {
            case null -> node('N', List.of());
            case Enum<?> constant -> value(constant.getDeclaringClass(), constant.name());
            case Object ignored when TEXTUAL.contains(part.getClass()) ->
                    value(part.getClass(), part.toString());
            case Object[] array -> node('A', encodeAll(Arrays.asList(array), depth));
            case List<?> list when isStandard(list, () -> new ArrayList<>(list)) ->
                    node('L', encodeAll(list, depth));
            case Set<?> set when isStandard(set, () -> new HashSet<>(set)) ->
                    node('S', sorted(encodeAll(set, depth)));
            case Map<?, ?> map when isStandard(map, () -> new HashMap<>(map)) ->
                    node('M', sorted(encodeAll(pairs(map), depth)));
            default -> {
                Optional<List<Field>> serialized = FIELDS.get(part.getClass());
                objects.add(part);
                isComplete &= COMPLETE.get(part.getClass());
                // The serialization stream of an application's object may contain any class.
                isExact &=
                        ExactEquals.isKnownOf(part.getClass())
                                && (serialized.isPresent()
                                        || Serialization.isOfJdk(part.getClass()));
                yield serialized
                        .map(fields -> object(part, fields, depth))
                        .orElseGet(() -> node('X', List.of(serialization.encode(part))));
            }
        };
    }

    /**
     * Whether a collection compares only its elements. A class with an {@code equals} of its own
     * does if it equals a JDK collection, with which it must then share an entry.
     */
    private boolean isStandard(Object collection, Supplier<Object> jdkCopy) {
        if (HAS_STANDARD_EQUALS.get(collection.getClass())) {
            return true;
        }
        isComplete &= COMPLETE.get(collection.getClass());
        isExact = false;
        return KeyEquality.areEqual(collection, jdkCopy.get());
    }

    private List<byte[]> encodeAll(Collection<?> parts, int depth) {
        List<byte[]> encoded = new ArrayList<>();
        for (Object part : parts) {
            encoded.add(encode(part, depth + 1));
        }
        return encoded;
    }

    private static List<?> pairs(Map<?, ?> map) {
        List<List<?>> pairs = new ArrayList<>();
        map.forEach((key, value) -> pairs.add(Arrays.asList(key, value)));
        return pairs;
    }

    private static List<byte[]> sorted(List<byte[]> parts) {
        parts.sort(Arrays::compareUnsigned);
        return parts;
    }

    private byte[] object(Object object, List<Field> fields, int depth) {
        List<byte[]> parts = new ArrayList<>();
        parts.add(text(object.getClass().getName()));
        for (Field field : fields) {
            parts.add(text(field.getName()));
            parts.add(encode(read(field, object), depth + 1));
        }
        return node('O', parts);
    }

    private static byte[] value(Class<?> type, String text) {
        return node('V', List.of(text(type.getName()), text(text)));
    }

    /** Encodes UTF-16 code units, because a charset encoder would replace unpaired surrogates. */
    private static byte[] text(String text) {
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * text.length());
        bytes.asCharBuffer().put(text);
        return bytes.array();
    }

    private static byte[] node(char tag, List<byte[]> parts) {
        int length = 1;
        for (byte[] part : parts) {
            length = Math.addExact(length, Integer.BYTES + part.length);
        }
        ByteBuffer node = ByteBuffer.allocate(length).put((byte) tag);
        parts.forEach(part -> node.putInt(part.length).put(part));
        return node.array();
    }

    private static Optional<List<Field>> fieldsOf(Class<?> type) {
        if (type.isArray() || Externalizable.class.isAssignableFrom(type)) {
            return Optional.empty();
        }
        List<Field> fields = new ArrayList<>();
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            boolean isSerializable = Serializable.class.isAssignableFrom(level);
            // Never read JDK classes by reflection, so that the encoding does not depend on JVM
            // flags such as --add-opens.
            if (hasCustomForm(level) || (isSerializable && Serialization.isOfJdk(level))) {
                return Optional.empty();
            }
            if (isSerializable) {
                Arrays.stream(level.getDeclaredFields())
                        .filter(CanonicalForm::isPartOfKey)
                        .sorted(Comparator.comparing(Field::getName))
                        .forEach(fields::add);
            }
        }
        return fields.stream().allMatch(Field::trySetAccessible)
                ? Optional.of(List.copyOf(fields))
                : Optional.empty();
    }

    private static boolean hasCustomForm(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> CUSTOM_FORMS.contains(method.getName()))
                || Arrays.stream(type.getDeclaredFields())
                        .anyMatch(field -> CUSTOM_FORMS.contains(field.getName()));
    }

    private static boolean isHiddenState(Field field, boolean isInSerializable) {
        boolean isCachedHash = field.getType() == int.class && field.getName().equals("hashCode");
        return !Modifier.isStatic(field.getModifiers())
                && !isCachedHash
                && (!isInSerializable || Modifier.isTransient(field.getModifiers()));
    }

    private static boolean isPartOfKey(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !Hibernate.isCachedHashCode(field);
    }

    private static final class TooLarge extends RuntimeException {

        private static final long serialVersionUID = 1L;

        TooLarge() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }
}
