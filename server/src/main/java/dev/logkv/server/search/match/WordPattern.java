package dev.logkv.server.search.match;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.query.Query;
import java.nio.charset.StandardCharsets;
import org.apache.lucene.util.automaton.ByteRunAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;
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

    private final Query.Term term;
    private final @Nullable ByteRunAutomaton fuzzy;

    WordPattern(Query.Term term) {
        int bytesMax = term.edits() > 0 ? FUZZY_BYTES_MAX : Names.PREFIX_BYTES;
        if (term.text().length() > bytesMax) {
            throw new CommandException(
                    "ERR the pattern "
                            + Arguments.quote(term.text())
                            + " has more than "
                            + bytesMax
                            + " bytes");
        }
        if (term.edits() > LevenshteinAutomata.MAXIMUM_SUPPORTED_DISTANCE) {
            throw Arguments.unsupported("fuzzy matching with more than two edits");
        }
        this.term = term;
        String letters = new String(Text.bytes(term.text()), StandardCharsets.UTF_8);
        fuzzy =
                term.edits() == 0
                        ? null
                        : new ByteRunAutomaton(
                                new LevenshteinAutomata(letters, false).toAutomaton(term.edits()));
    }

    /** Returns what every matching word starts with. */
    String prefix() {
        return term.isOpenLeft() || fuzzy != null ? "" : term.text();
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
}
