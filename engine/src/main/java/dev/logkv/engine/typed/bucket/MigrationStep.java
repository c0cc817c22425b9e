package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link Migration}, which the public API hides.
 *
 * @param predecessor the number of the previous migration, or 0 if this is the first
 * @param converter null for a {@linkplain Migration#completed completed} migration
 */
public record MigrationStep(
        int number,
        int predecessor,
        @Nullable Converter converter,
        boolean hasVaryingResults,
        ProgressListener listener) {

    public static final String NULL_RESULT = "the function of the migration returned null";

    private static @Nullable Function<Migration<?>, MigrationStep> reader;

    /**
     * A migration's function, with the codecs of its arguments and its result.
     *
     * @param keys null unless the function uses the key
     * @param function takes a key and an old record, and returns nothing to drop the record
     */
    public record Converter(
            @Nullable KeyCodec<?> keys,
            Codec<?> from,
            Codec<?> to,
            BiFunction<Object, Object, Optional<?>> function) {}

    public MigrationStep {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; must be at least 1");
        }
        if (predecessor < 0 || predecessor >= number) {
            throw new IllegalArgumentException(
                    "predecessor is " + predecessor + "; must be between 0 and " + (number - 1));
        }
    }

    /** Receives access to the content of migrations from their constructor. */
    public static void setReader(Function<Migration<?>, MigrationStep> function) {
        reader = function;
    }

    static MigrationStep of(Migration<?> migration) {
        return requireNonNull(reader).apply(migration);
    }

    public static MigrationStep of(
            int number,
            @Nullable KeyCodec<?> keys,
            Codec<?> from,
            Codec<?> to,
            BiFunction<Object, Object, Optional<?>> function) {
        var converter = new Converter(keys, requireNonNull(from), requireNonNull(to), function);
        return new MigrationStep(number, number - 1, converter, false, ProgressListener.NONE);
    }

    public static MigrationStep completed(int number) {
        return new MigrationStep(number, number - 1, null, false, ProgressListener.NONE);
    }

    public MigrationStep with(int previous, boolean varies, ProgressListener progress) {
        return new MigrationStep(number, previous, converter, varies, progress);
    }

    boolean isCompleted() {
        return converter == null;
    }
}
