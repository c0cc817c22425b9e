package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.resp.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates search indexes and their aliases in the target, and reports those that it refuses. */
public final class IndexWriter {
    private final Destination target;
    private final boolean replaces;
    private final Set<String> reported = new HashSet<>();

    /**
     * Creates a writer.
     *
     * @param replaces whether to overwrite another index of the same name in the target
     */
    public IndexWriter(Destination target, boolean replaces) {
        this.target = target;
        this.replaces = replaces;
    }

    /** Creates the indexes of a file that are in the selected databases. */
    public void copy(List<RdbIndex> indexes) {
        for (RdbIndex index : indexes) {
            if (target.databases.includes(index.database()) && target.select(index.database())) {
                attempt(
                        index.name(),
                        () -> {
                            create(index.name(), index.words(), false);
                            setAliases(index.name(), index.aliases(), false);
                        });
            }
        }
        target.deployment.select(0);
    }

    static Reply call(Deployment side, String... words) {
        return side.call(
                side.topology().masters().iterator().next(),
                Stream.of(words).map(Text::bytes).toArray());
    }

    /**
     * Creates an index in the selected database.
     *
     * @param isOwn whether an index of that name is an earlier copy
     */
    void create(String name, List<String> words, boolean isOwn) {
        if (call(target.deployment, "FT.INFO", name).refusal() == null) {
            if (!replaces && !isOwn) {
                throw new Refusal(
                        "the target has a different index with this name; --replace overwrites it");
            }
            drop(name).check();
        }
        call(
                        target.deployment,
                        Stream.concat(Stream.of("FT.CREATE", name), words.stream())
                                .toArray(String[]::new))
                .check();
    }

    Reply drop(String name) {
        return call(target.deployment, "FT.DROPINDEX", name);
    }

    /**
     * Gives an index aliases.
     *
     * @param isOwn whether another index that has one of them is an earlier copy
     */
    void setAliases(String name, List<String> aliases, boolean isOwn) {
        for (String alias : aliases) {
            Reply owner = call(target.deployment, "FT.INFO", alias);
            if (!replaces
                    && !isOwn
                    && owner.refusal() == null
                    && !IndexDescription.word(owner.field("index_name")).equals(name)) {
                throw new Refusal("another index of the target has its alias; --replace moves it");
            }
            call(target.deployment, "FT.ALIASUPDATE", alias, name).check();
        }
    }

    /** Runs a change of an index, and reports its refusal. */
    void attempt(String name, Runnable change) {
        try {
            target.progress.repeat(change);
        } catch (Refusal e) {
            report(
                    Kind.NOT_COPIED,
                    "the search index " + Subject.quote(Text.bytes(name)) + ": " + e.reason());
        }
    }

    /** Reports a problem once. */
    void report(Kind kind, String reason) {
        if (reported.add(reason)) {
            target.report.add(kind, Subject.SOURCE, reason);
        }
    }

    /** Prints a warning once. */
    void warn(String text) {
        if (reported.add(text)) {
            target.progress.warn(text);
        }
    }
}
