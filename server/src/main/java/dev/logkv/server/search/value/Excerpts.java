package dev.logkv.server.search.value;

import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.search.match.Matches;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code HIGHLIGHT} and {@code SUMMARIZE}, which mark the query's words in the returned texts, and
 * cut the texts around them.
 */
public final class Excerpts {
    /** Matching words that are at most this far apart belong to one fragment. */
    private static final int DISTANCE_MAX = 8;

    /** The size that Redis assumes for a word of context. */
    private static final int WORD_BYTES = 6;

    private static final Pattern SPACES = Pattern.compile("\\s+");

    /** A matching word, with its position among the words and its range in the text. */
    private record Hit(String word, int position, int from, int to) {}

    // The fields that each option applies to: empty for all, and null if the option is absent.
    private @Nullable List<String> highlighted;
    private @Nullable List<String> summarized;

    private String openTag = "<b>";
    private String closeTag = "</b>";
    private int fragmentsMax = 3;
    private int contextWords = 20;
    private String separator = "... ";

    /** Reads the arguments of {@code HIGHLIGHT}. */
    public void readHighlight(Arguments arguments) {
        highlighted = fields(arguments);
        if (arguments.accept("TAGS")) {
            openTag = arguments.next("TAGS");
            closeTag = arguments.next("TAGS");
        }
    }

    /** Reads the arguments of {@code SUMMARIZE}. */
    public void readSummarize(Arguments arguments) {
        summarized = fields(arguments);
        while (true) {
            if (arguments.accept("FRAGS")) {
                fragmentsMax = arguments.count("FRAGS", Short.MAX_VALUE);
            } else if (arguments.accept("LEN")) {
                contextWords = arguments.count("LEN", Short.MAX_VALUE);
            } else if (arguments.accept("SEPARATOR")) {
                separator = arguments.next("SEPARATOR");
            } else {
                return;
            }
        }
    }

    /** Throws if an option cannot apply to an index. */
    public void check(Schema schema) {
        List<List<String>> options =
                Stream.of(highlighted, summarized).filter(Objects::nonNull).toList();
        if (!options.isEmpty() && (schema.type() == Type.JSON || !schema.allowsExcerpts())) {
            throw Arguments.unsupported(
                    "HIGHLIGHT or SUMMARIZE in an index of JSON, or with NOHL or NOOFFSETS,");
        }
        for (String name : options.stream().flatMap(List::stream).toList()) {
            if (schema.field(name) == null) {
                throw new CommandException(
                        "ERR Property " + Arguments.quote(name) + " is not in the schema");
            }
        }
    }

    /** Returns whether an option applies to a field. */
    public boolean changes(Field field) {
        return field.isText() && (applies(highlighted, field) || applies(summarized, field));
    }

    /** Returns a match's value of a field, as the options change it. */
    public Value apply(Matches matches, long number, Field field, Value value) {
        boolean marks = applies(highlighted, field);
        boolean cuts = applies(summarized, field);
        if (!changes(field)) {
            return value;
        }
        String text = value.text();
        List<Hit> hits = hits(matches, number, field, text);
        if (hits.isEmpty()) {
            return marks ? value : new Value.Str(beginning(text));
        }
        long perHit = (long) openTag.length() + closeTag.length() + separator.length();
        long context =
                cuts
                        ? Math.min(text.length(), (long) contextWords * WORD_BYTES)
                                * Math.min(fragmentsMax, hits.size())
                        : 0;
        matches.reader().budget().reserve(2 * (text.length() + context + hits.size() * perHit));
        return new Value.Str(
                cuts ? summary(text, hits, marks) : marked(text, hits, 0, text.length()));
    }

    private static List<String> fields(Arguments arguments) {
        return arguments.accept("FIELDS") ? arguments.list("FIELDS") : List.of();
    }

    private static boolean applies(@Nullable List<String> names, Field field) {
        return names != null && (names.isEmpty() || names.contains(field.name()));
    }

    private static List<Hit> hits(Matches matches, long number, Field field, String text) {
        BitSet positions = matches.positions(field, number);
        Set<String> stopWords = matches.reader().schema().stopWords();
        matches.reader().effort().spend(text.length() / 16);
        var hits = new ArrayList<Hit>();
        int[] position = {-1};
        Words.locate(
                text,
                (word, from, to) -> {
                    if (!stopWords.contains(word) && positions.get(++position[0])) {
                        matches.reader()
                                .budget()
                                .reserve((long) Value.OVERHEAD_BYTES + word.length());
                        hits.add(new Hit(word, position[0], from, to));
                    }
                });
        return hits;
    }

    /** Joins the fragments with the most different words, in the order of the text. */
    private String summary(String text, List<Hit> hits, boolean marks) {
        var fragments = new ArrayList<List<Hit>>();
        for (int from = 0, to = 1; to <= hits.size(); to++) {
            if (to == hits.size()
                    || hits.get(to).position - hits.get(to - 1).position > DISTANCE_MAX) {
                fragments.add(hits.subList(from, to));
                from = to;
            }
        }
        fragments.sort(
                Comparator.comparingLong(
                        fragment -> -fragment.stream().map(Hit::word).distinct().count()));
        List<List<Hit>> best = fragments.subList(0, Math.min(fragmentsMax, fragments.size()));
        best.sort(Comparator.comparingInt(fragment -> fragment.getFirst().from));
        var summary = new StringBuilder();
        for (int i = 0; i < best.size(); i++) {
            List<Hit> fragment = best.get(i);
            Hit first = fragment.getFirst();
            Hit last = fragment.getLast();
            int others = last.position - first.position + 1 - fragment.size();
            int context = Math.max(0, contextWords - others) / 2 * WORD_BYTES;
            int from = Math.max(first.from - context, i == 0 ? 0 : best.get(i - 1).getLast().to);
            int to =
                    Math.min(
                            last.to + context,
                            i + 1 == best.size()
                                    ? text.length() - 1
                                    : best.get(i + 1).getFirst().from);
            // As in Redis, the outermost word on each side is left out, because it may be cut.
            from = skip(text, skip(text, from, first.from, true), first.from, false);
            to =
                    others >= contextWords || to < last.to
                            ? last.to
                            : 1 + skip(text, skip(text, to, last.to, true), last.to, false);
            summary.append(squeezed(marked(text, marks ? fragment : List.of(), from, to)))
                    .append(separator);
        }
        return summary.toString();
    }

    /** Returns the summary of a text without a match. */
    private String beginning(String text) {
        long bytes = ((long) contextWords * fragmentsMax + 1) * WORD_BYTES;
        String start = squeezed(text.substring(0, (int) Math.min(bytes, text.length())));
        return start.isEmpty()
                ? start
                : start.substring(0, 1 + skip(start, start.length() - 1, 0, true)).stripTrailing();
    }

    /** Moves from an offset towards a limit, for as long as the bytes are letters, or are none. */
    private static int skip(String text, int offset, int limit, boolean isLetter) {
        int at = offset;
        while (at != limit && Words.isLetter(text.charAt(at)) == isLetter) {
            at += Integer.signum(limit - offset);
        }
        return at;
    }

    private String marked(String text, List<Hit> hits, int from, int to) {
        var marked = new StringBuilder();
        int done = from;
        for (Hit hit : hits) {
            marked.append(text, done, hit.from)
                    .append(openTag)
                    .append(text, hit.from, hit.to)
                    .append(closeTag);
            done = hit.to;
        }
        return marked.append(text, done, to).toString();
    }

    private static String squeezed(String text) {
        return SPACES.matcher(text).replaceAll(" ");
    }
}
