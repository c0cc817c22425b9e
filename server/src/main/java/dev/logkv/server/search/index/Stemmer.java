package dev.logkv.server.search.index;

import dev.logkv.server.resp.Text;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;

/**
 * Reduces words to their Snowball stems. Lucene's stemmer is loaded at first use. Not thread-safe.
 */
public final class Stemmer {
    public static final Set<String> LANGUAGES =
            Set.of(
                    "arabic armenian basque catalan danish dutch english finnish french german greek hindi hungarian indonesian irish italian lithuanian nepali norwegian portuguese romanian russian serbian spanish swedish tamil turkish yiddish"
                            .split(" "));

    /** As in Redis, shorter words are their own stems. */
    private static final int BYTES_MIN = 4;

    private static final int BYTES_MAX = 128;

    private record Stem(String language, String word, String stem) {}

    /**
     * The latest stem for each hash of a word. Threads may race, because the entries are immutable.
     */
    private static final @Nullable Stem[] RECENT = new Stem[1 << 13];

    private final String language;
    private @Nullable SnowballStemmer stemmer;

    public Stemmer(String language) {
        this.language = language;
    }

    /** Returns the name of a language in lower case, or fails if it has no stemmer. */
    public static String language(String name) {
        String language = name.toLowerCase(Locale.ROOT);
        if (!LANGUAGES.contains(language)) {
            throw Arguments.unsupported("the language " + Arguments.quote(name));
        }
        return language;
    }

    public String stem(String word) {
        if (word.length() < BYTES_MIN || word.length() > BYTES_MAX) {
            return word;
        }
        int slot = word.hashCode() & (RECENT.length - 1);
        Stem known = RECENT[slot];
        if (known == null || !known.word().equals(word) || !known.language().equals(language)) {
            stemmer = stemmer == null ? load() : stemmer;
            stemmer.setCurrent(new String(Text.bytes(word), StandardCharsets.UTF_8));
            stemmer.stem();
            known = new Stem(language, word, Text.utf8(stemmer.getCurrent()));
            RECENT[slot] = known;
        }
        return known.stem();
    }

    private SnowballStemmer load() {
        String name = Character.toUpperCase(language.charAt(0)) + language.substring(1);
        try {
            return Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
                    .asSubclass(SnowballStemmer.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Lucene lacks the stemmer for " + name, e);
        }
    }
}
