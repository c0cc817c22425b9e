package dev.logkv.cli.admin;

import dev.logkv.FeedInfo;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.engine.tool.BackupHold;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Formats the change feeds and backups for which a store keeps its log, for {@code stats}. */
final class HoldsText {

    private HoldsText() {}

    /** Returns a table with its title, or nothing if there are no feeds. */
    static List<String> ofFeeds(List<FeedInfo> feeds, Style style) {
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

    /** Returns a table with its title, or nothing if no backup retains the log. */
    static List<String> ofBackups(List<BackupHold> holds, Style style) {
        var lines = new ArrayList<String>();
        if (!holds.isEmpty()) {
            var table = Table.aligningLeft(1).header("repository", "retained", "last copied");
            for (BackupHold hold : holds) {
                table.row(
                        KeyText.show(hold.repository().getBytes(StandardCharsets.UTF_8), false),
                        Humanize.bytes(hold.keptBytes()),
                        hold.moved().toString());
            }
            lines.add("");
            lines.add(style.bold("Log kept for backups"));
            lines.addAll(table.render(style));
        }
        return lines;
    }
}
