package dev.logkv.cli.option;

import dev.logkv.Compression;
import dev.logkv.cli.command.Stores;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --compression}, which selects the compression of new tables. */
public final class CompressionArgument {

    /** The name of the option. The shell hides it, because its store is already open. */
    public static final String COMPRESSION = "--compression";

    @Option(
            names = COMPRESSION,
            paramLabel = "TYPE",
            converter = Names.class,
            completionCandidates = Names.class,
            description =
                    "Compression of the tables written from now on, also by later commands: none,"
                            + " lz4 or zstd. Default: auto, which is lz4 unless the store's newest table had another choice.")
    private @Nullable Compression compression;

    /** Returns the name that the option takes for a compression. */
    public static String name(Compression compression) {
        return compression.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the compression, if the option was given. */
    public Optional<Compression> given() {
        return Optional.ofNullable(compression);
    }

    /** Returns {@code stores}, configured with the chosen compression if the option was given. */
    public Stores applyTo(Stores stores) {
        return compression == null ? stores : stores.withCompression(compression);
    }

    /** Parses a name, and lists the valid ones for completion. */
    static final class Names implements ITypeConverter<Compression>, Iterable<String> {

        @Override
        public Compression convert(String text) {
            for (Compression compression : Compression.values()) {
                if (name(compression).equalsIgnoreCase(text)) {
                    return compression;
                }
            }
            throw new TypeConversionException(
                    "'" + text + "' is not one of " + String.join(", ", this));
        }

        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Compression.values()).map(CompressionArgument::name).iterator();
        }
    }
}
