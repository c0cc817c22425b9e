package dev.logkv.cli;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.transfer.ImportCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Reads the arguments that {@code logkv.cmd} passes in an environment variable.
 *
 * <p>On Windows, Java's launcher writes {@code ?} for each character of an argument that the ANSI
 * code page lacks. It then replaces an argument that has an unquoted {@code ?} or {@code *} with
 * the names of matching files. Either step can turn one key into another. The environment reaches
 * Java unchanged, in UTF-16.
 */
final class WindowsArguments {
    /** The variable with the script's arguments as one line, followed by {@link #END}. */
    static final String ARGUMENTS = "_LOGKV_ARGUMENTS";

    /** The variable with the command line of the cmd.exe that runs the script. */
    static final String CMD_LINE = "_LOGKV_CMD_LINE";

    /** The end marker, which is missing if cmd.exe has cut the line inside the script. */
    static final String END = " #end";

    private WindowsArguments() {}

    /**
     * Returns the arguments that the user has typed.
     *
     * @param args the arguments of {@code main}. {@code logkv.cmd} passes none, so any arguments
     *     mean that another program started this process. The environment variables are then
     *     ignored, because they may be inherited
     * @throws CommandFailure if java.exe or cmd.exe may have altered an argument
     */
    static String[] restore(String[] args, Map<String, String> environment) {
        String line = environment.get(ARGUMENTS);
        if (line == null || args.length > 0) {
            if (String.join("", args).contains("?")) {
                throw CommandFailure.usage(
                        "an argument has a '?', which java.exe also writes for a character outside the code page: run logkv.cmd, or use --hex for keys and values");
            }
            return args;
        }
        List<String> words = split(line.replaceFirst(END + "$", ""));
        // A program such as PowerShell starts the script with "cmd /c". That command line has the
        // original arguments, so comparing with it shows whether cmd.exe has interpreted some of
        // their characters as operators.
        Matcher call =
                Pattern.compile("(?is)\\S+ +/c +\"\"[^\"]*logkv\\.cmd\"(.*)\"")
                        .matcher(environment.getOrDefault(CMD_LINE, ""));
        if (!line.endsWith(END)
                || (call.matches()
                        && Collections.indexOfSubList(split(call.group(1)), words) < 0)) {
            throw CommandFailure.usage(
                    "cmd.exe has changed an argument at one of & | < > ^ % or a line break: put it in double quotes (in PowerShell, after --%), or use --hex or 'logkv shell'");
        }
        int command = words.indexOf("--debug") == 0 ? 1 : 0;
        return (words.indexOf("import") == command ? withFiles(words) : words)
                .toArray(String[]::new);
    }

    /**
     * Splits a command line as Windows programs do. Backslashes escape only before a quote, and two
     * quotes inside quotes stand for one. An unpaired surrogate, which UTF-8 cannot encode, becomes
     * the U+FFFD that {@link Commands} rejects.
     */
    private static List<String> split(String line) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        boolean isQuoted = false;
        int closedAt = -1; // the position after the last closing quote
        Matcher token = Pattern.compile("(?s)(\\\\*)\"|.|\\z").matcher(line);
        while (token.find()) {
            if (token.group(1) != null) {
                boolean isEscaped = token.group(1).length() % 2 == 1;
                word.repeat('\\', token.group(1).length() / 2);
                word.append(isEscaped || closedAt == token.end() - 1 ? "\"" : "");
                closedAt = isQuoted && !isEscaped ? token.end() : -1;
                isQuoted ^= !isEscaped;
            } else if (!token.group().matches(isQuoted ? "" : "[ \t]?")) {
                word.append(token.group());
            } else if (!word.isEmpty() || closedAt == token.start()) {
                words.add(word.toString().replaceAll("\\p{Cs}", "\ufffd"));
                word.setLength(0);
            }
        }
        return words;
    }

    /**
     * Expands the wildcards in the file arguments of {@code import}, but not in option values. The
     * command cannot expand wildcards itself, because a {@link Path} on Windows cannot hold them.
     */
    private static List<String> withFiles(List<String> words) {
        var options = CommandSpec.forAnnotatedObject(new ImportCommand()).optionsMap();
        var result = new ArrayList<String>();
        boolean isValue = false;
        for (String word : words) {
            result.addAll(!isValue && word.matches("(?!-).*[*?].*") ? expand(word) : List.of(word));
            isValue = options.containsKey(word) && options.get(word).arity().max() > 0;
        }
        return result;
    }

    /**
     * Returns the matching files in name order. If nothing matches, returns the pattern itself,
     * which the command then reports as a missing file.
     */
    private static List<String> expand(String pattern) {
        var file = new File(pattern);
        var names = new ArrayList<String>();
        String parent = file.getParent() == null ? "" : file.getParent();
        try (var matches = Files.newDirectoryStream(Path.of(parent), file.getName())) {
            matches.forEach(match -> names.add(match.toString()));
        } catch (IOException | IllegalArgumentException _) {
            // The directory is unreadable, or the pattern is malformed.
        }
        return names.isEmpty() ? List.of(pattern) : names.stream().sorted().toList();
    }
}
