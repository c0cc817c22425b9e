package dev.logkv.server.command;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An optional reference to the object whose methods handle some commands. The object is absent if
 * the command table is built only for its metadata, for example to check an ACL file before the
 * server exists.
 */
public final class Receiver<T> {
    private final @Nullable T object;

    private Receiver(@Nullable T object) {
        this.object = object;
    }

    public static <T> Receiver<T> of(T object) {
        return new Receiver<>(object);
    }

    public static <T> Receiver<T> absent() {
        return new Receiver<>(null);
    }

    /** Applies a factory to the object, like {@code Optional.map}. */
    public <U> Receiver<U> map(Function<T, U> factory) {
        return object == null ? absent() : of(factory.apply(object));
    }

    Consumer<Call> bind(BiConsumer<T, Call> method) {
        T target = object;
        if (target == null) {
            return call -> {
                throw new IllegalStateException(call.command().name() + " has no receiver");
            };
        }
        return call -> method.accept(target, call);
    }
}
