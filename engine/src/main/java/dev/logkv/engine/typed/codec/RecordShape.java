package dev.logkv.engine.typed.codec;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reflective access to a record type: method handles for its accessors and canonical constructor,
 * obtained with the access rights of the caller's lookup.
 */
final class RecordShape<T extends Record> {

    /** A component's name and declared generic type. */
    record Component(String name, Type type) {}

    private final Class<T> type;
    private final List<Component> components;
    private final List<MethodHandle> accessors;
    private final MethodHandle constructor;

    private RecordShape(
            Class<T> type,
            List<Component> components,
            List<MethodHandle> accessors,
            MethodHandle constructor) {
        this.type = type;
        this.components = components;
        this.accessors = accessors;
        this.constructor = constructor;
    }

    static <T extends Record> RecordShape<T> of(MethodHandles.Lookup lookup, Class<T> type) {
        RecordComponent[] declared = type.getRecordComponents();
        if (declared == null) {
            throw new IllegalArgumentException(type.getTypeName() + " is not a record");
        }
        var components = new ArrayList<Component>();
        var accessors = new ArrayList<MethodHandle>();
        var types = new ArrayList<Class<?>>();
        try {
            for (RecordComponent each : declared) {
                MethodType accessor = MethodType.methodType(each.getType());
                components.add(new Component(each.getName(), each.getGenericType()));
                accessors.add(
                        lookup.findVirtual(type, each.getName(), accessor)
                                .asType(MethodType.methodType(Object.class, Record.class)));
                types.add(each.getType());
            }
            MethodHandle constructor =
                    lookup.findConstructor(type, MethodType.methodType(void.class, types))
                            // Without fixed arity, a varargs constructor would wrap its array
                            // argument in a second array.
                            .asFixedArity()
                            .asSpreader(Object[].class, types.size())
                            .asType(MethodType.methodType(Record.class, Object[].class));
            return new RecordShape<>(
                    type, List.copyOf(components), List.copyOf(accessors), constructor);
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException(
                    "the lookup of "
                            + lookup.lookupClass().getTypeName()
                            + " cannot access the record "
                            + type.getTypeName()
                            + ": call MethodHandles.lookup() in a class that can",
                    e);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(
                    "the record lacks an accessor or its canonical constructor", e);
        }
    }

    List<Component> components() {
        return components;
    }

    List<String> names() {
        return components.stream().map(Component::name).toList();
    }

    /** Throws {@link IllegalArgumentException} unless every name belongs to a component. */
    void checkNames(Set<String> names) {
        for (String name : names) {
            if (!names().contains(name)) {
                throw new IllegalArgumentException(
                        "%s has no component '%s', only %s".formatted(typeName(), name, names()));
            }
        }
    }

    /** Returns a description of a component for error messages. */
    String place(int index) {
        return "component " + components.get(index).name() + " of " + type.getTypeName();
    }

    String typeName() {
        return type.getTypeName();
    }

    /** Returns the values of all components. */
    @Nullable Object[] split(T value) {
        var parts = new @Nullable Object[accessors.size()];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = get(accessors.get(i), value);
        }
        return parts;
    }

    /**
     * Constructs a record from component values.
     *
     * @throws IllegalArgumentException if the constructor rejects them
     */
    T join(@Nullable Object[] parts) {
        try {
            return type.cast((Record) constructor.invokeExact(parts));
        } catch (RuntimeException e) {
            String rejected = type.getTypeName() + " rejected the stored components";
            for (int i = 0; i < parts.length; i++) {
                if (parts[i] == null
                        && components.get(i).type() instanceof Class<?> plain
                        && plain.isPrimitive()) {
                    throw Malformed.at(
                            rejected,
                            new NullPointerException(
                                    components.get(i).name()
                                            + " is null, but declared as "
                                            + plain));
                }
            }
            throw Malformed.at(rejected, e);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a record constructor threw a checked exception", e);
        }
    }

    private static @Nullable Object get(MethodHandle accessor, Record value) {
        try {
            return accessor.invokeExact(value);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a record accessor threw a checked exception", e);
        }
    }
}
