package dev.logkv.cli.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.logkv.cli.console.KeyText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One case of a transcript file: commands with their input and output, as in a terminal.
 *
 * <pre>
 * === the name of the case
 * $ logkv import db - --key id
 * &gt; a line of input
 * a line of standard output
 * ! a line of standard error
 * [exit 5]
 * </pre>
 *
 * {@link Step} lists the commands. {@code <0D>} is a byte in hexadecimal, and {@code <EOF>} ends
 * text that has no final line break.
 */
record Transcript(String name, List<Step> steps) {

    static final String TITLE = "=== ";

    private static final String EOF = "<EOF>";
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
    private static final Pattern BYTE = Pattern.compile("<(\\p{XDigit}{2})>");

    /** Matches what an editor would hide or change, and a {@code <} that would begin an escape. */
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{C}\\p{Z}&&[^ \t]]|[ \t]\\z|<(?=\\p{XDigit}{2}>|EOF>)");

    private static final Pattern NOT_ASCII = Pattern.compile("[^!-;=-~]");

    /** Reads the commands of a case. The output is ignored, because a replay prints it anew. */
    static Transcript parse(String text) {
        List<String> lines = text.lines().toList();
        var steps = new ArrayList<Step>();
        for (int i = 1; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                steps.add(new Step.Comment(line));
            } else if (line.startsWith("$ ")) {
                String input =
                        lines.stream()
                                .skip(i + 1)
                                .takeWhile(next -> next.startsWith(">"))
                                .map(next -> unescape(next.replaceFirst("> ?", "") + "\n"))
                                .collect(joining());
                steps.add(step(words(line.substring(2)), input));
            }
        }
        return new Transcript(lines.getFirst().substring(TITLE.length()), steps);
    }

    private static Step step(List<String> words, String input) {
        return switch (words.getFirst()) {
            case "cat" -> new Step.Write(words.get(2), input);
            case "open" -> new Step.Open(words.get(1), words.get(2), words.get(3));
            case "ls" -> new Step.Ls();
            case "logkv" -> new Step.Run(words.subList(1, words.size()), input);
            default -> throw new IllegalArgumentException("unknown command: " + words);
        };
    }

    /** Splits a command line at the spaces that are not in single quotes. */
    static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group(word.group(1) == null ? 0 : 1))
                .toList();
    }

    private static String unescape(String line) {
        return BYTE.matcher(bytes(line.replace(EOF + "\n", "")))
                .replaceAll(hex ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(hex.group(1), 16))));
    }

    /** Returns the lines of a step, without its output. */
    static String format(Step step) {
        return switch (step) {
            case Step.Comment(String line) -> line + "\n";
            case Step.Write(String name, String content) ->
                    "$ cat > " + name + "\n" + block("> ", content);
            case Step.Open(String bucket, String keys, String values) ->
                    "$ open " + String.join(" ", bucket, keys, values) + "\n";
            case Step.Ls() -> "$ ls\n";
            case Step.Run(List<String> arguments, String input) ->
                    arguments.stream()
                                    .map(word ->
                                            word.matches("[-\\w.,:/=]+") ? word : "'" + word + "'")
                                    .collect(joining(" ", "$ logkv ", "\n"))
                            + block("> ", input);
        };
    }

    /** Escapes text that has one character per byte, and puts a prefix before each line. */
    static String block(String prefix, String bytes) {
        var block = new StringBuilder();
        for (String line : bytes.isEmpty() ? new String[0] : bytes.split("(?<=\n)")) {
            boolean isEnded = line.endsWith("\n");
            String text =
                    isEnded ? escape(line.substring(0, line.length() - 1)) : escape(line) + EOF;
            block.append((prefix + text).stripTrailing()).append('\n');
        }
        return block.toString();
    }

    private static String escape(String bytes) {
        String text = KeyText.utf8(bytes.getBytes(ISO_8859_1));
        return text == null
                ? NOT_ASCII.matcher(bytes).replaceAll(match -> hex(match.group()))
                : INVISIBLE.matcher(text).replaceAll(match -> hex(bytes(match.group())));
    }

    private static String hex(String bytes) {
        return bytes.chars().mapToObj("<%02X>"::formatted).collect(joining());
    }

    /** Encodes text as UTF-8, with one character per byte. */
    static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
