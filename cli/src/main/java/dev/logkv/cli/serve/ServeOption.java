package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.server.ServerOptions.Builder;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A row of {@link ServeOptions}. It has no value: each parsed command keeps its own. */
final class ServeOption<T> {
    private final String flag;
    private final Consumer<OptionSpec.Builder> syntax;
    private final @Nullable Supplier<T> mixin;
    private boolean isNegatable;
    private boolean isOfNode;
    private int min = Integer.MIN_VALUE;
    private int max = Integer.MAX_VALUE;
    private @Nullable ServeOption<?> needed;
    private @Nullable String dependents;
    private @Nullable Supplier<BiConsumer<Builder, T>> setter;

    /** The mixin is null unless it declares the option instead. */
    ServeOption(String flag, Consumer<OptionSpec.Builder> syntax, @Nullable Supplier<T> mixin) {
        this.flag = flag;
        this.syntax = syntax;
        this.mixin = mixin;
    }

    /** Gives a switch the form {@code --no-NAME}. */
    ServeOption<T> negatable() {
        isNegatable = true;
        return this;
    }

    /** Refuses the option on a standalone server. */
    ServeOption<T> ofNode() {
        isOfNode = true;
        return this;
    }

    /** Sets the range of an integer. Without one, the server's range applies. */
    ServeOption<T> between(int least, int most) {
        min = least;
        max = most;
        return this;
    }

    /** Refuses the option without another. */
    ServeOption<T> needs(ServeOption<?> other) {
        needed = other;
        return this;
    }

    /** Sets what a message calls the options that need this one, instead of listing them. */
    ServeOption<T> neededBy(String summary) {
        dependents = summary;
        return this;
    }

    /** Sets the method that gets the value. A supplier hides it from a help without the server. */
    ServeOption<T> sets(Supplier<BiConsumer<Builder, T>> method) {
        setter = method;
        return this;
    }

    boolean isOfNode() {
        return isOfNode;
    }

    void addTo(CommandSpec command) {
        if (mixin != null) {
            command.addMixin(flag, CommandSpec.forAnnotatedObject(mixin.get()));
        } else {
            OptionSpec.Builder option = OptionSpec.builder(flag).negatable(isNegatable);
            syntax.accept(option);
            command.addOption(option.build());
        }
    }

    @SuppressWarnings("unchecked") // the row has made the mixin
    @Nullable T valueIn(CommandSpec command) {
        return mixin == null
                ? command.findOption(flag).<T>getValue()
                : (T) Objects.requireNonNull(command.mixins().get(flag)).userObject();
    }

    /** A switch that is off counts as absent. */
    boolean isGivenIn(CommandSpec command) {
        List<OptionSpec> options =
                mixin == null
                        ? List.of(command.findOption(flag))
                        : Objects.requireNonNull(command.mixins().get(flag)).options();
        return options.stream()
                .map(option -> option.<Object>getValue())
                .anyMatch(value -> value != null && !value.equals(false));
    }

    /** Fails if this option is absent, and another that needs it is given. */
    void checkNeeded(CommandSpec command, List<ServeOption<?>> all) {
        List<ServeOption<?>> others = all.stream().filter(row -> equals(row.needed)).toList();
        if (!isGivenIn(command) && others.stream().anyMatch(row -> row.isGivenIn(command))) {
            String flags =
                    others.stream().map(row -> row.flag).collect(Collectors.joining(" and "));
            throw CommandFailure.usage(
                    Objects.requireNonNullElse(dependents, flags)
                            + (others.size() == 1 ? " needs " : " need ")
                            + flag);
        }
    }

    /** Checks the value, if there is one, and passes it to the server. */
    void pass(CommandSpec command, Builder options) {
        T value = valueIn(command);
        if (value instanceof Integer number && (number < min || number > max)) {
            throw CommandFailure.usage(
                    "%s is %s; must be between %s and %s".formatted(flag, number, min, max));
        }
        if (value != null && setter != null) {
            BiConsumer<Builder, T> method = setter.get();
            blame(() -> method.accept(options, value));
        }
    }

    /** Names this option if the server refuses a value, since its messages do not know the flag. */
    void blame(Runnable setting) {
        try {
            setting.run();
        } catch (IllegalArgumentException e) {
            // Some messages begin with the name of the builder's method.
            String message = String.valueOf(e.getMessage());
            throw CommandFailure.usage(
                    flag + (": " + message).replaceFirst("^: [a-z]+[A-Z]\\w* is ", " is "));
        }
    }
}
