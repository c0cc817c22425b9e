package dev.logkv.cli.shell;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits text into commands and words, like a POSIX shell. A line that starts with {@code #} is a
 * comment. Single quotes preserve everything. Inside double quotes a backslash escapes a double
 * quote or a backslash; outside quotes it escapes any character.
 *
 * <p>At the end of a command, {@code > FILE}, {@code >> FILE} and {@code | PROGRAM ...} redirect
 * the output if the operator is a separate, unquoted word. A pipeline may have several programs and
 * end in a file. Anywhere else the operators are ordinary text.
 */
final class Words {

    private static final String PROGRAM = "|";
    private static final String APPENDED = ">>";
    private static final List<String> SIGNS = List.of(PROGRAM, ">", APPENDED);

    private final String text;
    private final List<Typed> commands = new ArrayList<>();
    private List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean isInWord;
    private boolean isQuoted;

    /** The indexes of the words that are redirection operators. */
    private final List<Integer> signs = new ArrayList<>();

    private int at;

    private Words(String text) {
        this.text = text;
    }

    /**
     * Returns each command. Text that was pasted may have several.
     *
     * @throws IllegalArgumentException if a quote is not closed
     */
    static List<Typed> commands(String text) {
        var split = new Words(text);
        while (split.at < text.length()) {
            split.step(text.charAt(split.at++));
        }
        split.endCommand();
        return split.commands;
    }

    /** Returns whether a word redirects the output to a file. */
    static boolean isSignForFile(String word) {
        return !word.equals(PROGRAM) && SIGNS.contains(word);
    }

    private void step(char c) {
        if (c == '\n' || c == '\r') {
            endCommand();
            return;
        }
        if (Character.isWhitespace(c)) {
            endWord();
            return;
        }
        if (c == '#' && words.isEmpty() && !isInWord) {
            int end = text.indexOf('\n', at);
            at = end < 0 ? text.length() : end;
            return;
        }
        if (c == '\\' && text.startsWith("\n", at)) {
            at++; // line continuation
            return;
        }
        isInWord = true;
        isQuoted |= c == '\'' || c == '"' || c == '\\';
        switch (c) {
            case '\'', '"' -> quoted(c);
            case '\\' -> escaped();
            default -> word.append(c);
        }
    }

    private void escaped() {
        word.append(at < text.length() ? text.charAt(at++) : '\\');
    }

    private void quoted(char quote) {
        while (at < text.length()) {
            char c = text.charAt(at++);
            if (c == quote) {
                return;
            }
            if (c == '\\' && quote == '"' && at < text.length() && isEscaped(text.charAt(at))) {
                c = text.charAt(at++);
            }
            word.append(c);
        }
        throw new IllegalArgumentException("the quote " + quote + " is not closed: " + text);
    }

    private static boolean isEscaped(char c) {
        return c == '"' || c == '\\';
    }

    private void endCommand() {
        endWord();
        if (!words.isEmpty()) {
            commands.add(command());
            words = new ArrayList<>();
            signs.clear();
        }
    }

    private Typed command() {
        Typed.File file = fileAtEnd();
        int end = file == null ? words.size() : words.size() - 2;
        List<Integer> pipes =
                signs.stream().filter(i -> i < end && words.get(i).equals(PROGRAM)).toList();
        var programs = new ArrayList<List<String>>();
        for (int i = 0; i < pipes.size(); i++) {
            int next = i + 1 < pipes.size() ? pipes.get(i + 1) : end;
            programs.add(words.subList(pipes.get(i) + 1, next));
        }
        if (programs.isEmpty()) {
            return new Typed(words.subList(0, end), file == null ? new Typed.Output() : file);
        }
        return pipes.getFirst() == 0 || programs.stream().anyMatch(List::isEmpty)
                ? new Typed(words, new Typed.Output())
                : new Typed(words.subList(0, pipes.getFirst()), new Typed.Programs(programs, file));
    }

    private Typed.@Nullable File fileAtEnd() {
        int at = words.size() - 2;
        return at > 0 && signs.contains(at) && isSignForFile(words.get(at))
                ? new Typed.File(words.getLast(), words.get(at).equals(APPENDED))
                : null;
    }

    private void endWord() {
        if (isInWord) {
            String ended = word.toString();
            if (!isQuoted && ended.length() <= 2 && SIGNS.contains(ended)) {
                signs.add(words.size());
            }
            words.add(ended);
            word.setLength(0);
            isInWord = false;
            isQuoted = false;
        }
    }
}
