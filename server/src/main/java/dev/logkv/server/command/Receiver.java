package dev.logkv.server.command;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The object whose methods are the handlers of some rows. It is absent from a table that is only
 * inspected, as for the names in an ACL file, which is checked before a server exists.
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

    /** Creates another receiver from this one, unless it is absent. */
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
