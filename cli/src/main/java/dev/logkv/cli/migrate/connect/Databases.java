package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.report.ProgressReporter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which of the source's databases are copied, and their numbers in the target. Without a selection,
 * all keep their numbers. Reports and other classes identify a database by its number in the
 * source.
 */
public final class Databases {

    private static final Pattern PAIR = Pattern.compile("(\\d{1,9})(?::(\\d{1,9}))?");

    /** The target's number for each selected database; empty for all. */
    private final Map<Integer, Integer> selection = new TreeMap<>();

    /** Whether database 0 is selected only because the target's URL has a number. */
    private final boolean isSourceImplied;

    /**
     * Creates the selection from the database numbers in the two URLs, or else from {@code
     * --databases}. If only one URL has a number, the other defaults to 0, as in {@code redis-cli}.
     */
    public Databases(@Nullable Integer source, @Nullable Integer target, List<String> pairs) {
        isSourceImplied = source == null && target != null;
        if (source != null || target != null) {
            if (!pairs.isEmpty()) {
                throw CommandFailure.usage(
                        "--databases cannot be combined with a database number in a URL");
            }
            selection.put(
                    Objects.requireNonNullElse(source, 0), Objects.requireNonNullElse(target, 0));
        }
        pairs.forEach(this::add);
    }

    private void add(String text) {
        Matcher pair = PAIR.matcher(text);
        if (!pair.matches()) {
            throw CommandFailure.usage(
                    "--databases takes numbers, or SOURCE:TARGET pairs of numbers, as in 1,2:0");
        }
        int from = Integer.parseInt(pair.group(1));
        int to = pair.group(2) == null ? from : Integer.parseInt(pair.group(2));
        if (selection.containsValue(to) || selection.put(from, to) != null) {
            throw CommandFailure.usage(
                    "--databases names a database twice, in "
                            + text
                            + "; it cannot merge or duplicate them");
        }
    }

    public boolean isAll() {
        return selection.isEmpty();
    }

    public boolean includes(int database) {
        return isAll() || selection.containsKey(database);
    }

    /** Returns the target's number for an included database. */
    public int inTarget(int database) {
        return isAll() ? database : Objects.requireNonNull(selection.get(database));
    }

    /**
     * Returns the databases to copy or compare. Without a selection, this includes databases that
     * have keys only in the target, because the source may have lost them in a restart.
     */
    public Set<Integer> of(Inventory source, Inventory target) {
        if (!isAll()) {
            return selection.keySet();
        }
        Set<Integer> all = source.databases();
        all.addAll(target.databases());
        return all;
    }

    public long sourceKeyCount(Inventory source) {
        return source.keyCount(isAll() ? source.databases() : selection.keySet());
    }

    public long targetKeyCount(Inventory target) {
        return target.keyCount(isAll() ? target.databases() : selection.values());
    }

    /** Deletes the keys of these databases in the target. */
    public void empty(Deployment target) {
        if (isAll()) {
            target.flush("FLUSHALL");
        }
        for (int database : selection.values()) {
            target.select(database);
            target.flush("FLUSHDB");
        }
        target.select(0);
    }

    /**
     * Warns about source databases that have keys but are not selected. Fails instead if only the
     * target's URL names a database, because the omission may then be unintended.
     */
    public void checkOmitted(Collection<Integer> filled, ProgressReporter progress) {
        String omitted =
                filled.stream()
                        .filter(database -> !includes(database))
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "));
        if (omitted.isEmpty()) {
            return;
        }
        if (isSourceImplied) {
            throw CommandFailure.usage(
                    "only the target's URL names a database, but the source has keys in databases other than 0 (%s); select a database in the source's URL, or use --databases instead"
                            .formatted(omitted));
        }
        progress.warn("these databases of the source have keys and are not selected: " + omitted);
    }
}
