package dev.logkv.cli.manual;

import static dev.logkv.cli.manual.Page.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the manual's relative links and its index, without the tools that build the site. */
class LinksTest {

    @Test
    void links_ofAllPages_nameFilesAndHeadingsThatExist() throws IOException {
        assertThat(broken(pages())).isEmpty();
    }

    @Test
    void index_listsEveryPage() throws IOException {
        Page index = Page.read(ROOT.resolve("docs/README.md"));
        var unlisted = new ArrayList<>(pages());
        unlisted.removeAll(index.links().stream().map(index::resolve).toList());
        unlisted.removeIf(
                page -> page.equals(index.file()) || !page.startsWith(ROOT.resolve("docs")));

        assertThat(unlisted).as("pages to add to docs/README.md").isEmpty();
    }

    @Test
    void links_toMissingFileOrHeading_areReported(@TempDir Path temp) throws IOException {
        Path page =
                Files.writeString(
                        temp.resolve("a.md"),
                        """
                        # A `b.c`
                        ```
                        # code
                        ```
                        [good](a.md#a-bc) [bad](#code) [`bad`](b.md) `[code](c.md)`
                        """);

        assertThat(broken(List.of(page))).containsExactly(page + ": #code", page + ": b.md");
    }

    private static List<String> broken(List<Path> files) {
        var anchors = new HashMap<Path, Set<String>>();
        var broken = new ArrayList<String>();
        for (Path file : files) {
            Page page = Page.read(file);
            for (String link : page.links()) {
                Path target = page.resolve(link);
                boolean exists = Files.exists(target);
                if (exists && link.contains("#")) {
                    anchors.computeIfAbsent(target, _ -> Page.read(target).anchors());
                    exists = anchors.get(target).contains(link.substring(link.indexOf('#') + 1));
                }
                if (!exists) {
                    broken.add(file + ": " + link);
                }
            }
        }
        return broken;
    }

    private static List<Path> pages() throws IOException {
        try (var files = Stream.concat(Files.list(ROOT), Files.walk(ROOT.resolve("docs")))) {
            return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
    }
}
