package dev.logkv.cli.admin;

import dev.logkv.FeedInfo;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Formats the named change feeds of a store for {@code stats}. */
final class FeedsText {

    private FeedsText() {}

    /** Returns a table with its title, or nothing if there are no feeds. */
    static List<String> lines(List<FeedInfo> feeds, Style style) {
        var lines = new ArrayList<String>();
        if (!feeds.isEmpty()) {
            var table =
                    Table.aligningLeft(1).header("feed", "behind", "retained", "last acknowledged");
            for (FeedInfo feed : feeds) {
                table.row(
                        KeyText.show(feed.name().getBytes(StandardCharsets.UTF_8), false),
                        feed.isLost() ? "lost" : Humanize.bytes(feed.behindBytes()),
                        Humanize.bytes(feed.keptBytes()),
                        feed.acknowledged().toString());
            }
            lines.add("");
            lines.add(style.bold("Feeds"));
            lines.addAll(table.render(style));
        }
        return lines;
    }
}
