package dev.logkv.server.search.match;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.query.Query;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.lucene.util.automaton.Automaton;
import org.apache.lucene.util.automaton.ByteRunAutomaton;
import org.apache.lucene.util.automaton.ByteRunnable;
import org.apache.lucene.util.automaton.LevenshteinAutomata;
import org.apache.lucene.util.automaton.NFARunAutomaton;
import org.apache.lucene.util.automaton.Operations;
import org.apache.lucene.util.automaton.UTF32ToUTF8;
import org.jspecify.annotations.Nullable;

/**
 * A test for tags or words: a prefix, a suffix, an infix, or a word within some edits. Not
 * thread-safe.
 */
final class WordPattern {
    /** What {@link #mismatch} returns for a word that matches. */
    static final int MATCHES = -1;

    /**
     * What {@link #mismatch} returns for a word that does not match, although a longer one might.
     */
    static final int WHOLE_WORD = Integer.MAX_VALUE;

    /** Redis's limit for a fuzzy word, which bounds the size of its automaton. */
    private static final int FUZZY_BYTES_MAX = 100;

    /** The limit with three edits, whose automaton grows with the square of the length. */
    private static final int THREE_EDITS_BYTES_MAX = 40;

    private final Query.Term term;
    private final @Nullable ByteRunnable fuzzy;

    WordPattern(Query.Term term) {
        int bytesMax =
                switch (term.edits()) {
                    case 0 -> Names.PREFIX_BYTES;
                    case 1, 2 -> FUZZY_BYTES_MAX;
                    default -> THREE_EDITS_BYTES_MAX;
                };
        if (term.text().length() > bytesMax) {
            throw new CommandException(
                    "ERR the pattern "
                            + Arguments.quote(term.text())
                            + " has more than "
                            + bytesMax
                            + " bytes");
        }
        this.term = term;
        String letters = new String(Text.bytes(term.text()), StandardCharsets.UTF_8);
        fuzzy =
                switch (term.edits()) {
                    case 0 -> null;
                    case 1, 2 -> new ByteRunAutomaton(within(letters, term.edits()));
                    default -> withinThreeEdits(letters);
                };
    }

    /** Returns what every matching word starts with. */
    String prefix() {
        return term.isOpenLeft() || fuzzy != null ? "" : term.text();
    }

    boolean matches(@Nullable String word) {
        return word != null && mismatch(word) == MATCHES;
    }

    /** Returns the pattern as a query has it. */
    String text() {
        String edits = "%".repeat(term.edits());
        return (term.isOpenLeft() ? "*" : edits) + term.text() + (term.isOpenRight() ? "*" : edits);
    }

    /**
     * Returns the length of a start of a word with which no match begins, or else {@link #MATCHES}
     * or {@link #WHOLE_WORD}.
     */
    int mismatch(String word) {
        if (fuzzy == null) {
            boolean matches =
                    !term.isOpenLeft()
                            ? word.startsWith(term.text())
                            : term.isOpenRight()
                                    ? word.contains(term.text())
                                    : word.endsWith(term.text());
            return matches ? MATCHES : WHOLE_WORD;
        }
        int state = 0;
        for (int i = 0; i < word.length(); i++) {
            state = fuzzy.step(state, word.charAt(i));
            if (state < 0) {
                return i + 1;
            }
        }
        return fuzzy.isAccept(state) ? MATCHES : WHOLE_WORD;
    }

    private static Automaton within(String letters, int edits) {
        return new LevenshteinAutomata(letters, false).toAutomaton(edits);
    }

    /**
     * Lucene has at most two edits, so allow two in some start of the word, and one in the rest.
     */
    private static ByteRunnable withinThreeEdits(String letters) {
        List<Automaton> splits =
                IntStream.rangeClosed(0, letters.codePointCount(0, letters.length()))
                        .map(count -> letters.offsetByCodePoints(0, count))
                        .mapToObj(at ->
                                Operations.concatenate(
                                        List.of(
                                                within(letters.substring(0, at), 2),
                                                within(letters.substring(at), 1))))
                        .toList();
        return new NFARunAutomaton(new UTF32ToUTF8().convert(Operations.union(splits)), 256);
    }
}
