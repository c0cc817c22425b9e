package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.cli.option.StoreDirectory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code buckets} command: lists buckets and their entry counts. */
@Command(
        name = "buckets",
        header = "List the buckets and their entry counts.",
        description = "Counts by scanning every bucket. A bucket with corruption gets an estimate.",
        footer = {
            "",
            "Examples:",
            "  logkv buckets data",
            "  logkv buckets data --estimate",
            "  logkv buckets data --names | xargs -n 1 logkv export data -b"
        })
public final class BucketsCommand implements Callable<Integer> {

    /**
     * The option that prints only names. It is the default in scripts run by {@code logkv shell}.
     */
    public static final String NAMES = "--names";

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Option(names = "--exact", description = "Never estimate: fail on corruption.")
    private boolean exact;

    @Option(
            names = "--estimate",
            description =
                    "Do not scan. An estimate, shown as 'about 1,200,000', can be several times too high or too low.")
    private boolean estimate;

    @Option(
            names = NAMES,
            description = "Print only the names, one per line, without the default bucket.")
    private boolean namesOnly;

    @Override
    public Integer call() {
        Output out = context.streams().out();
        try (Stores.Session session = store.openToRead()) {
            LogKV db = session.db();
            if (namesOnly && !exact && !estimate) {
                db.bucketNames().forEach(out::line);
            } else {
                table(db).render(Style.of(context.streams())).forEach(out::line);
            }
        }
        out.flush();
        return ExitCodes.OK;
    }

    private Table table(LogKV db) {
        var table = Table.aligningLeft(1).header("bucket", "entries").row("(default)", count(db));
        for (String name : db.bucketNames()) {
            Bucket bucket = db.findBucket(name);
            if (bucket != null) {
                table.row(
                        KeyText.show(name.getBytes(StandardCharsets.UTF_8), false), count(bucket));
            }
        }
        return table;
    }

    private String count(Bucket bucket) {
        try {
            if (exact || !estimate) {
                return EntryCount.exactlyOf(bucket, Range.all(), context.streams()).toString();
            }
        } catch (LogKVException.Corruption e) {
            if (exact) {
                throw e;
            }
            context.streams().say("a bucket could not be counted: " + e.getMessage());
        }
        return new EntryCount(bucket.estimateCount(Range.all()), false).toString();
    }
}
