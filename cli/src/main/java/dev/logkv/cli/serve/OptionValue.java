package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the value of an option to the server, whose messages do not know the option's name. */
final class OptionValue {

    private OptionValue() {}

    /** Calls the setter unless the value is null, and names the option if the value is refused. */
    static <T> void pass(String option, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException e) {
            // Some messages begin with the name of the builder's method.
            String message = String.valueOf(e.getMessage());
            throw CommandFailure.usage(
                    option + (": " + message).replaceFirst("^: [a-z]+[A-Z]\\w* is ", " is "));
        }
    }
}
