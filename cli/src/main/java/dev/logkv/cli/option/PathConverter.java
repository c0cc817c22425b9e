package dev.logkv.cli.option;

import dev.logkv.cli.command.InputFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the name of a file or a directory. An empty one is refused: it comes from a variable of the
 * shell that was not set, and would mean the present directory.
 */
public final class PathConverter implements ITypeConverter<Path> {

    private final UnaryOperator<String> expansion;

    private PathConverter(UnaryOperator<String> expansion) {
        this.expansion = expansion;
    }

    /**
     * Has a command and all below it read names in this way.
     *
     * @param expansion makes a name of what was typed
     */
    public static void register(CommandLine command, UnaryOperator<String> expansion) {
        var paths = new PathConverter(expansion);
        command.registerConverter(Path.class, paths)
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
