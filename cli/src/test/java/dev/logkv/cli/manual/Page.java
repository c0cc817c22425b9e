package dev.logkv.cli.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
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

    /** Returns the part under a heading, with its subsections. */
    Page section(String anchor) {
        Matcher heading = Pattern.compile("(?m)^(#+) (.*)").matcher(text);
        while (heading.find()) {
            if (anchorOf(heading.group(2)).equals(anchor)) {
                String next = "(?m)^#{1," + heading.group(1).length() + "} ";
                return new Page(file, text.substring(heading.end()).split(next, 2)[0]);
            }
        }
        throw new IllegalArgumentException(file + " has no heading " + anchor);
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
            String stem = anchorOf(heading);
            String anchor = stem;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = stem + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("(?U)[^\\w -]", "").replace(' ', '-');
    }

    private String prose() {
        return text.replaceAll("(?ms)^ *```.*?^ *```", "");
    }

    /** Returns the first group of each match. */
    static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
