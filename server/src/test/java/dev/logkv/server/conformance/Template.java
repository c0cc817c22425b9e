package dev.logkv.server.conformance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A grammar of requests. A word in lower case stands for one of the {@link Arguments}; any other
 * word for itself. Brackets hold alternatives separated by {@code |}: {@code <a | b>} is chosen
 * once, {@code [a]} once or never, <code>{a}</code> a few times, and {@code (a)} up to hundreds of
 * times.
 */
sealed interface Template {
    Pattern TOKEN = Pattern.compile("[<>\\[\\]{}()|]|[^<>\\[\\]{}()|\\s]+");

    static Template parse(String text) {
        var tokens = new ArrayDeque<String>();
        TOKEN.matcher(text + ">").results().map(MatchResult::group).forEach(tokens::add);
        return choice('<', tokens);
    }

    /** Appends a random expansion to the request that the arguments are building. */
    void expand(Arguments arguments);

    record Word(String text) implements Template {
        @Override
        public void expand(Arguments arguments) {
            arguments.add(text);
        }
    }

    record Choice(char bracket, List<List<Template>> alternatives) implements Template {
        @Override
        public void expand(Arguments arguments) {
            for (int i = arguments.repetitions(bracket); i > 0; i--) {
                arguments.pick(alternatives).forEach(part -> part.expand(arguments));
            }
        }
    }

    private static Template choice(char bracket, Deque<String> tokens) {
        var alternatives = new ArrayList<List<Template>>();
        alternatives.add(new ArrayList<>());
        for (String token = tokens.pop(); !">]})".contains(token); token = tokens.pop()) {
            switch (token) {
                case "|" -> alternatives.add(new ArrayList<>());
                case "<", "[", "{", "(" ->
                        alternatives.getLast().add(choice(token.charAt(0), tokens));
                default -> alternatives.getLast().add(new Word(token));
            }
        }
        return new Choice(bracket, alternatives);
    }
}
