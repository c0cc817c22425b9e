package dev.logkv.cli.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** A Markdown file of the repository. */
record Page(Path file, String text) {
    static final Path ROOT = Path.of(System.getProperty("logkv.root")).toAbsolutePath().normalize();

    static Page read(Path file) {
        try {
            return new Page(file, Files.readString(file).replace("\r\n", "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the fenced code blocks whose language matches a regular expression. */
    List<String> blocks(String language) {
        return find("(?ms)^```(?:" + language + ")\n(.*?)^```", text);
    }

    /** Returns the targets of the relative links and images. */
    List<String> links() {
        return find("\\]\\(([^):\\s]+)\\)", prose().replaceAll("`[^`]*`", ""));
    }

    /** Returns the file that one of this page's links names. */
    Path resolve(String link) {
        return link.startsWith("#") ? file : file.resolveSibling(link.split("#")[0]).normalize();
    }

    /** Returns the headings' anchors, as GitHub derives them. */
    Set<String> anchors() {
        var anchors = new HashSet<String>();
        for (String heading : find("(?m)^#+ (.*)", prose())) {
            String stem =
                    heading.toLowerCase(Locale.ROOT)
                            .replaceAll("(?U)[^\\w -]", "")
                            .replace(' ', '-');
            String anchor = stem;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = stem + "-" + repeat;
            }
        }
        return anchors;
    }

    private String prose() {
        return text.replaceAll("(?ms)^ *```.*?^ *```", "");
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
