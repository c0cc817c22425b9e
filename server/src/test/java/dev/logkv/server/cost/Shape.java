package dev.logkv.server.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of one type and size, on which requests are counted. It gives the variables of {@value
 * Request#FILE} their values.
 *
 * @param size the number of members, which are numbered from {@link #FIRST}
 * @param prefix precedes the number in the name of a member
 * @param fill the template that adds one member
 * @param finish the templates that run after the last member is added
 */
record Shape(String name, int size, String prefix, String value, String fill, List<String> finish) {
    /** All numbers have five digits, so that names have one length and sort like their numbers. */
    private static final int FIRST = 10_000;

    private static final int FIRST_ABSENT = 90_000;
    private static final Pattern WORD = Pattern.compile("[a-z]+");

    static final int NUMBER_BYTES = 5;

    /** Returns the requests that create this value under a key. */
    List<List<String>> create(int key) {
        List<List<String>> requests = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            requests.add(expand(fill, key, i));
        }
        finish.forEach(template -> requests.add(expand(template, key, 0)));
        return requests;
    }

    /** Returns the words of a request on the key and the member with these indexes. */
    List<String> expand(String template, int key, int member) {
        UnaryOperator<String> variables =
                word ->
                        switch (word) {
                            case "key" -> "key:" + (FIRST + key);
                            case "other", "copy" -> word + ":" + (FIRST + key + member);
                            case "member" -> prefix + (FIRST + member);
                            case "middle" -> prefix + (FIRST + size / 2);
                            case "new" -> prefix + (FIRST_ABSENT + member);
                            case "n" -> Integer.toString(FIRST + member);
                            case "median" -> Integer.toString(FIRST + size / 2);
                            case "half" -> Integer.toString(size / 2);
                            case "value" -> value;
                            default -> word;
                        };
        List<String> words = new ArrayList<>();
        for (String word : template.split(" ")) {
            Matcher matcher = WORD.matcher(word);
            words.add(
                    matcher.matches()
                            ? variables.apply(word)
                            : matcher.replaceAll(found -> variables.apply(found.group())));
        }
        return words;
    }
}
