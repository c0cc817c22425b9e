package dev.logkv.engine.typed.bucket;

import dev.logkv.DuplicateKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The violations of unique indexes that a build has found: their number, and the first few. Not
 * thread-safe.
 */
final class Duplicates {

    /** The number of duplicates that the message lists. */
    private static final int LISTED_MAX = 20;

    private record Listed(IndexDeclaration index, String text) {}

    private final List<Listed> listed = new ArrayList<>();
    private final Map<IndexDeclaration, Long> counts = new LinkedHashMap<>();

    /** Adds the record {@code key}, whose term the record {@code owner} already has. */
    void add(IndexDeclaration index, byte[] term, byte[] owner, byte[] key) {
        counts.merge(index, 1L, Long::sum);
        if (listed.size() < LISTED_MAX) {
            listed.add(new Listed(index, index.describeDuplicate(term, owner, key)));
        }
    }

    void addAll(Duplicates others) {
        others.counts.forEach((index, count) -> counts.merge(index, count, Long::sum));
        others.listed.stream().limit(LISTED_MAX - listed.size()).forEach(listed::add);
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    /** Returns the exception that reports the duplicates, of which there must be at least one. */
    DuplicateKey failure() {
        return failure(
                "Change or delete the second record of each pair: with 'logkv put' or 'logkv delete DIR KEY --bucket %s', or open the bucket with the index deferred, and then call buildIndexes"
                        .formatted(listed.getFirst().index().codecs().bucket));
    }

    /** Like {@link #failure()}, for the duplicates that a bulk load would have stored. */
    DuplicateKey refusalOfLoad() {
        return failure("Nothing was loaded");
    }

    private DuplicateKey failure(String advice) {
        return new DuplicateKey(
                counts.keySet().stream().map(this::describe).collect(Collectors.joining(". Also, "))
                        + ". "
                        + advice,
                listed.getFirst().index().name());
    }

    private String describe(IndexDeclaration index) {
        long count = counts.getOrDefault(index, 0L);
        List<String> pairs =
                listed.stream()
                        .filter(each -> each.index().equals(index))
                        .map(Listed::text)
                        .toList();
        return String.format(
                Locale.ROOT,
                "%s is unique, but has %,d %s%s%s",
                index,
                count,
                count == 1 ? "duplicate" : "duplicates",
                pairs.isEmpty() ? "" : pairs.size() < count ? ", the first of which are: " : ": ",
                String.join("; ", pairs));
    }
}
