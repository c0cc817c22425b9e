package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.resp.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies a server's search indexes and their aliases, and reports what would change their results.
 */
public final class SearchIndexes {
    private static final int DATABASES = 16;

    private static final List<String> ALIAS_COMMANDS =
            List.of("ft.aliasadd", "ft.aliasupdate", "ft.aliasdel");

    /**
     * A setting that changes results.
     *
     * @param option its name for {@code FT.CONFIG}
     * @param assumed its value in a target that lacks the setting
     */
    private record Setting(String name, String option, String assumed) {}

    private static final Setting DIALECT =
            new Setting("search-default-dialect", "DEFAULT_DIALECT", "1");
    private static final List<Setting> SETTINGS =
            List.of(
                    DIALECT,
                    new Setting("search-default-scorer", "DEFAULT_SCORER", "BM25STD"),
                    new Setting("search-min-stem-len", "MINSTEMLEN", "4"));

    private record Name(int database, String name) {}

    private final Deployment source;
    private final Destination target;
    private final IndexWriter writer;

    /** The aliases that each index has got, once the target has that index. */
    private final Map<Name, List<String>> copied = new HashMap<>();

    /** The indexes in the source's snapshot, or null. They show aliases that it cannot list. */
    private @Nullable List<RdbIndex> saved;

    private boolean hasCopied;

    /** How often the source had changed aliases before that snapshot. */
    private final long earlierAliasCalls;

    /**
     * Creates a copier of indexes.
     *
     * @param replaces whether to overwrite another index of the same name in the target
     */
    public SearchIndexes(Deployment source, Destination target, boolean replaces) {
        this.source = source;
        this.target = target;
        writer = new IndexWriter(target, replaces);
        earlierAliasCalls = target.progress.retry(this::aliasCalls);
    }

    /** Like {@link #copy()}, with the indexes of a snapshot that the source has just taken. */
    public void copy(List<RdbIndex> ofSnapshot) {
        saved = ofSnapshot;
        copy();
    }

    /** Copies the indexes, and deletes those of an earlier call that the source no longer has. */
    public void copy() {
        var from = new Inventory(source);
        // Redis indexes only database 0, but lists those indexes in every database.
        boolean isValkey = target.progress.retry(from::isValkey);
        boolean hasOthers =
                isValkey
                        || target.progress.retry(
                                () -> from.isLogKV() && source.topology().masters().size() == 1);
        for (int database = 0; database < (hasOthers ? DATABASES : 1); database++) {
            if (target.databases.includes(database)) {
                copy(database);
            }
        }
        hasCopied = true;
        source.select(0);
        target.deployment.select(0);
        if (!copied.isEmpty()) {
            target.progress.repeat(this::compareSettings);
        }
    }

    private void copy(int database) {
        source.select(database);
        Set<String> names = target.progress.retry(this::sourceNames);
        for (Name index : List.copyOf(copied.keySet())) {
            if (index.database() == database
                    && !names.contains(index.name())
                    && target.select(database)) {
                writer.attempt(index.name(), () -> writer.drop(index.name()));
                copied.remove(index);
            }
        }
        for (String name : names) {
            if (target.select(database)) {
                writer.attempt(name, () -> copy(new Name(database, name)));
            }
        }
    }

    private Set<String> sourceNames() {
        var names = new TreeSet<String>();
        try {
            source.callMasters("FT._LIST").forEach(list -> names.addAll(words(list)));
        } catch (Refusal e) {
            if (e.reason().contains("NOPERM")) {
                writer.warn(
                        "the source denies FT._LIST; any search indexes that it has are not copied");
            }
        }
        return names;
    }

    private void copy(Name index) {
        String name = index.name();
        Reply info = IndexWriter.call(source, "FT.INFO", name);
        if (info.refusal() != null && !sourceNames().contains(name)) {
            return; // it was dropped since it was listed
        }
        var description = describe(source, name, info);
        Reply existing = IndexWriter.call(target.deployment, "FT.INFO", name);
        if (existing.refusal() != null
                || !describe(target.deployment, name, existing).matches(description)) {
            writer.create(name, description.words(), copied.containsKey(index));
        }
        // LogKV has no synonyms, and would log the unknown command.
        Reply synonyms =
                new Inventory(source).isLogKV()
                        ? new Reply(null)
                        : IndexWriter.call(source, "FT.SYNDUMP", name);
        List<String> aliases = aliases(name, synonyms.value() instanceof List);
        List<String> earlier = copied.put(index, aliases);
        for (String alias : earlier == null ? List.<String>of() : earlier) {
            // Another index may have got the alias, or it may have gone with a replaced index.
            if (copied.entrySet().stream()
                    .noneMatch(other ->
                            other.getKey().database() == index.database()
                                    && other.getValue().contains(alias))) {
                IndexWriter.call(target.deployment, "FT.ALIASDEL", alias);
            }
        }
        writer.setAliases(name, aliases, hasCopied);
        if (synonyms.value() instanceof List<?> list
                && !list.isEmpty()
                && !target.report.isAccepted("FT.SYNUPDATE")) {
            writer.report(
                    Kind.DEGRADED,
                    "the search index %s has synonyms, which are not copied; to do without, repeat with --accept-refused FT.SYNUPDATE"
                            .formatted(Subject.quote(Text.bytes(name))));
        }
    }

    /**
     * Only the plan of a query shows that a field of Redis is phonetic. It then has the sound of a
     * word.
     */
    private static IndexDescription describe(Deployment side, String name, Reply info) {
        return IndexDescription.of(
                info,
                field -> {
                    if (new Inventory(side).isLogKV()) {
                        return false;
                    }
                    Reply plan =
                            IndexWriter.call(
                                    side,
                                    "FT.EXPLAIN",
                                    name,
                                    "@" + field.replaceAll("[\\p{Punct} ]", "\\\\$0") + ":john");
                    return plan.refusal() == null && IndexDescription.word(plan).contains("<JN");
                });
    }

    /** Returns an index's aliases, as far as they can be known. */
    private List<String> aliases(String name, boolean isOfRedis) {
        Reply listed = IndexWriter.call(source, "FT.ALIASLIST", name);
        if (listed.refusal() == null) {
            return words(listed);
        }
        String advice =
                "the source cannot list the aliases of its search indexes; add any in the target with FT.ALIASUPDATE";
        if (aliasCalls() > (saved == null ? 0 : earlierAliasCalls)
                && !target.report.isAccepted("FT.ALIASADD")) {
            writer.report(
                    Kind.NOT_COPIED,
                    advice + ", and accept this with --accept-refused FT.ALIASADD");
        } else if (saved == null && isOfRedis) {
            writer.warn(advice + ", or copy with --follow");
        }
        return Objects.requireNonNullElse(saved, List.<RdbIndex>of()).stream()
                .filter(index -> index.name().equals(name))
                .flatMap(index -> index.aliases().stream())
                .toList();
    }

    private long aliasCalls() {
        return source.topology().masters().stream()
                .mapToLong(master -> new Inventory(source).callCount(master, ALIAS_COMMANDS))
                .sum();
    }

    private void compareSettings() {
        for (Setting setting : SETTINGS) {
            String theirs = valueOf(setting, source);
            String ours =
                    Objects.requireNonNullElse(
                            valueOf(setting, target.deployment), setting.assumed());
            if (theirs != null
                    && !theirs.equalsIgnoreCase(ours)
                    && !target.report.isAccepted("FT.CONFIG")) {
                writer.report(
                        Kind.DEGRADED,
                        "its searches have %s %s, and the target's %s; set that in the target's configuration, or repeat with --accept-refused FT.CONFIG"
                                .formatted(
                                        setting.name(),
                                        Subject.show(Text.bytes(theirs)),
                                        Subject.show(Text.bytes(ours))));
            } else if (setting.equals(DIALECT)
                    && theirs == null
                    && !ours.equals("2")
                    && new Inventory(source).isValkey()) {
                writer.warn(
                        "Valkey reads every query in dialect 2; unless your queries name it, set search-default-dialect 2 in the target");
            }
        }
    }

    private static @Nullable String valueOf(Setting setting, Deployment side) {
        Reply modern = IndexWriter.call(side, "CONFIG", "GET", setting.name());
        Reply pair = modern;
        if (!(modern.value() instanceof List<?> list && list.size() == 2)) {
            Reply pairs = IndexWriter.call(side, "FT.CONFIG", "GET", setting.option());
            pair = pairs.value() instanceof List<?> all && !all.isEmpty() ? pairs.at(0) : pairs;
        }
        return pair.value() instanceof List<?> words && words.size() == 2 && words.get(1) != null
                ? IndexDescription.word(pair.at(1))
                : null;
    }

    private static List<String> words(Reply list) {
        return list.list().stream().map(IndexDescription::word).toList();
    }
}
