package dev.logkv.benchmarks.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The entries that are read from Debian's indexes. */
class DebianIndexTest {

    @Test
    void parse_files_keepsSpacesWithinAPath_andStopsAtTheLimit() {
        String text = "bin/ls      utils/core\nusr/a b.txt doc/x,doc/y\nusr/c doc/z\n";

        assertThat(text(DebianIndex.FILES.parse(text, 2)))
                .containsExactly("bin/ls=utils/core", "usr/a b.txt=doc/x,doc/y");
    }

    @Test
    void parse_packages_keepsTheLastParagraphOfEachName() {
        String text =
                "Package: a\nVersion: 1\n\nPackage: a\nVersion: 2\n\nPackage: b\nTag: x,\n y\n";

        assertThat(text(DebianIndex.PACKAGES.parse(text, 9)))
                .containsExactly("a=Package: a\nVersion: 2\n", "b=Package: b\nTag: x,\n y\n");
    }

    private static List<String> text(List<DataSet.Row> rows) {
        return rows.stream()
                .map(row -> new String(row.key(), UTF_8) + "=" + new String(row.value(), UTF_8))
                .toList();
    }
}
