package dev.logkv.cli.admin;

import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.console.KeyText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the corrupt files of a store, with the {@code delete} commands that clear them. */
final class CorruptFilesText {

    private CorruptFilesText() {}

    static List<String> lines(List<Stats.CorruptFile> files) {
        var lines = new ArrayList<String>();
        for (Stats.CorruptFile file : files) {
            lines.add(
                    "%s is corrupt at offset %s: %s"
                            .formatted(file.file(), file.offset(), file.problem()));
            for (Stats.CorruptRange lost : file.ranges()) {
                lines.add(
                        "  data lost from %s to %s; to remove every key of that range:"
                                .formatted(
                                        show(lost.range().from(), "the start"),
                                        show(lost.range().to(), "the end")));
                lines.add(
                        "    logkv delete DIR"
                                + bucketOption(lost.bucket())
                                + (ReservedBuckets.contains(lost.bucket()) ? " --force" : "")
                                + rangeOptions(lost.range()));
            }
        }
        lines.add("'logkv compact' replaces a corrupt file once its ranges are deleted.");
        return lines;
    }

    private static String show(byte @Nullable [] key, String unbounded) {
        return key == null ? unbounded : "'" + KeyText.show(key, false) + "'";
    }

    private static String bucketOption(String name) {
        return name.isEmpty()
                ? ""
                : " --bucket '" + KeyText.onOneLine(name).replace("'", "'\\''") + "'";
    }

    private static String rangeOptions(Range range) {
        String bounds = bound("--from", range.from()) + bound("--to", range.to());
        return bounds.isEmpty() ? " --all" : " --hex" + bounds;
    }

    private static String bound(String option, byte @Nullable [] key) {
        return key == null ? "" : " " + option + " " + KeyText.show(key, true);
    }
}
