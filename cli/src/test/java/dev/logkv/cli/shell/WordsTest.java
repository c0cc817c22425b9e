package dev.logkv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the shell splits a line into words, with quotes, escapes and redirections. */
@Tag("text")
class WordsTest {

    /** Returns the words of text that is one command, or none. */
    private static List<String> words(String text) {
        List<Typed> commands = Words.commands(text);
        assertThat(commands).hasSizeLessThan(2);
        assertThat(commands).allMatch(typed -> typed.destination() instanceof Typed.Output);
        return commands.isEmpty() ? List.of() : commands.getFirst().words();
    }

    @Test
    void linesThatWerePasted_areCommandsOfTheirOwn() {
        assertThat(Words.commands("delete a\nget b\r\n\n  # get 'c\n put d '1\n2'\n"))
                .extracting(Typed::words)
                .containsExactly(
                        List.of("delete", "a"), List.of("get", "b"), List.of("put", "d", "1\n2"));
        assertThat(words("put a \\\n  #1")).containsExactly("put", "a", "#1");
    }

    @Test
    void spaces_separateWords() {
        assertThat(words("  put k\t v ")).containsExactly("put", "k", "v");
        assertThat(words("")).isEmpty();
        assertThat(words("   ")).isEmpty();
    }

    @Test
    void quotes_keepWordsTogether() {
        assertThat(words("put 'a b' \"c d\"e'f'")).containsExactly("put", "a b", "c def");
        assertThat(words("put k ''")).containsExactly("put", "k", "");
        assertThat(words("put k '{\"a\":\"b\\n\"}'"))
                .containsExactly("put", "k", "{\"a\":\"b\\n\"}");
    }

    @Test
    void backslash_takesTheNextCharacterAsItIs() {
        assertThat(words("a\\ b \\' \\\\")).containsExactly("a b", "'", "\\");
        assertThat(words("\"a\\\"b\\\\c\\d\"")).containsExactly("a\"b\\c\\d");
        assertThat(words("a\\")).containsExactly("a\\");
    }

    @Test
    void signsAtTheEnd_sayWhereResultsGo() {
        assertThat(
                        Words.commands(
                                """
                                scan > 'a b'
                                scan --keys >> f
                                scan | grep -v '|' | head -2
                                scan | sort >> x
                                """))
                .containsExactly(
                        new Typed(List.of("scan"), new Typed.File("a b", false)),
                        new Typed(List.of("scan", "--keys"), new Typed.File("f", true)),
                        new Typed(
                                List.of("scan"),
                                new Typed.Programs(
                                        List.of(List.of("grep", "-v", "|"), List.of("head", "-2")),
                                        null)),
                        new Typed(
                                List.of("scan"),
                                new Typed.Programs(
                                        List.of(List.of("sort")), new Typed.File("x", true))));
    }

    @Test
    void signsElsewhere_areText() {
        assertThat(words("put k >")).containsExactly("put", "k", ">");
        assertThat(words("put k |")).containsExactly("put", "k", "|");
        assertThat(words("put k | | x")).containsExactly("put", "k", "|", "|", "x");
        assertThat(words("put > a b")).containsExactly("put", ">", "a", "b");
        assertThat(words("put k '>' ")).containsExactly("put", "k", ">");
        assertThat(words("put '|' v")).containsExactly("put", "|", "v");
        assertThat(words("put a>b c|d")).containsExactly("put", "a>b", "c|d");
    }

    @Test
    void quoteThatIsNotClosed_isAnError() {
        assertThatThrownBy(() -> words("put 'a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not closed");
        assertThatThrownBy(() -> words("put \"a\\\"")).hasMessageContaining("not closed");
    }
}
