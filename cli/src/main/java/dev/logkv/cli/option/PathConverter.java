package dev.logkv.cli.option;

import dev.logkv.cli.command.InputFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a path. An empty one is rejected: it usually comes from an unset shell variable, and would
 * mean the current directory.
 */
public final class PathConverter implements ITypeConverter<Path> {

    private final UnaryOperator<String> expansion;

    private PathConverter(UnaryOperator<String> expansion) {
        this.expansion = expansion;
    }

    /**
     * Registers this converter with a command and its subcommands.
     *
     * @param expansion applied to each argument first, for example to expand {@code ~}
     */
    public static void register(CommandLine command, UnaryOperator<String> expansion) {
        var paths = new PathConverter(expansion);
        command.registerConverter(Path.class, paths)
                .registerConverter(
                        BackupLocation.class,
                        text ->
                                new BackupLocation(
                                        BackupLocation.isUrl(text)
                                                ? text
                                                : paths.convert(text).toString()))
                .registerConverter(InputFile.class, text -> new InputFile(paths.convert(text)));
    }

    @Override
    public Path convert(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("it is empty; use '.' for the current directory");
        }
        try {
            return Path.of(expansion.apply(text));
        } catch (InvalidPathException e) {
            boolean isAscii = text.chars().allMatch(c -> c < 0x80);
            throw new TypeConversionException(
                    e.getMessage() + (isAscii ? "" : "; use a UTF-8 locale (LC_ALL=C.UTF-8)"));
        }
    }
}
