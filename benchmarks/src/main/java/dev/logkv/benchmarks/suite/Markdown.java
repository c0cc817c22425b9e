package dev.logkv.benchmarks.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A builder for a Markdown page. */
public final class Markdown {

    private final StringBuilder page = new StringBuilder();

    public void title(String text) {
        page.append("# ").append(text).append("\n\n");
    }

    public void section(String text) {
        page.append("## ").append(text).append("\n\n");
    }

    public void paragraph(String text) {
        page.append(text).append("\n\n");
    }

    /** Adds a table whose first row is the header. */
    public void table(List<List<String>> rows) {
        for (int row = 0; row < rows.size(); row++) {
            page.append("| ").append(String.join(" | ", rows.get(row))).append(" |\n");
            if (row == 0) {
                page.append("|---".repeat(rows.getFirst().size())).append("|\n");
            }
        }
        page.append('\n');
    }

    /** Adds a table of names and values. */
    public void properties(String heading, Map<String, String> properties) {
        var rows = new ArrayList<List<String>>(List.of(List.of(heading, "")));
        properties.forEach((name, value) -> rows.add(List.of(name, value)));
        table(rows);
    }

    @Override
    public String toString() {
        return page.toString();
    }
}
