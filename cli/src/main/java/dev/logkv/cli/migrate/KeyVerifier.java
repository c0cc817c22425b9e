package dev.logkv.cli.migrate;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.KeyReader.Head;
import dev.logkv.cli.migrate.KeyReader.TypedKey;
import dev.logkv.cli.migrate.Report.Kind;
import dev.logkv.cli.migrate.ValueType.Page;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares one database of the source and the target. */
final class KeyVerifier {

    private record Pair(Head source, Head target) {}

    private final Job job;
    private final int database;
    private final KeyReader source;
    private final KeyReader target;
    private final boolean comparesFieldDeadlines;

    KeyVerifier(Job job, int database) {
        this.job = job;
        this.database = database;
        comparesFieldDeadlines =
                job.destination().hasFieldDeadlines
                        && new Inventory(job.source()).mayHaveExpiringFields(database);
        source = new KeyReader(job.source(), comparesFieldDeadlines);
        target = new KeyReader(job.target(), comparesFieldDeadlines);
    }

    /** Reports the differences, and returns the number of equal keys. */
    long run() {
        var scan = new KeyScan(job.source(), job.progress());
        var pager = new Pager();
        long equal =
                scan.run(
                        names -> {
                            List<TypedKey> keys = job.progress().retry(() -> source.types(names));
                            return scan.inParts(keys, pager, this::read, this::compare);
                        });
        compareCounts();
        return equal;
    }

    private List<Pair> read(List<TypedKey> keys, @Nullable Pager pager) {
        List<Head> expected = source.heads(keys, pager);
        List<Head> actual = target.heads(keys, pager);
        return IntStream.range(0, keys.size())
                .mapToObj(i -> new Pair(expected.get(i), actual.get(i)))
                .toList();
    }

    private long compare(List<Pair> pairs) {
        return pairs.stream().filter(pair -> job.progress().retry(() -> isEqual(pair))).count();
    }

    private boolean isEqual(Pair pair) {
        byte[] name = pair.source().key().name();
        Reply deadline = pair.source().deadline();
        String difference;
        try {
            if (deadline.number() == Clocks.ABSENT) {
                return false;
            }
            difference = difference(pair.source(), pair.target());
        } catch (Refusal e) {
            difference = e.reason();
        }
        if (difference != null
                && (deadline.refusal() != null
                        || !Clocks.isDue(job.source(), name, deadline.number()))) {
            job.report().add(Kind.DIFFERS, Subject.key(database, name), difference);
        }
        return difference == null;
    }

    private @Nullable String difference(Head expected, Head actual) {
        byte[] name = expected.key().name();
        long deadline = actual.deadline().number();
        boolean fieldsExpire =
                comparesFieldDeadlines && expected.key().valueType() == ValueType.HASH;
        if (deadline == Clocks.ABSENT) {
            return fieldsExpire && fieldDifference(name) == null
                    ? null
                    : "it is missing in the target";
        }
        boolean isExact = source.hasExactDeadlines() && target.hasExactDeadlines();
        if (!job.clocks().matches(name, expected.deadline().number(), deadline, isExact)) {
            return "the deadline differs";
        }
        ValueType type = expected.key().valueType();
        if (type == null) {
            return expected.key().type().text().equals(KeyReader.STREAM)
                    ? new StreamReader(job.target(), name, job.progress())
                            .difference(
                                    new StreamReader(job.source(), name, job.progress()),
                                    job.clocks())
                    : "the type differs";
        }
        Page small = expected.value();
        Page copy = actual.value();
        boolean isEqual =
                (small != null && copy != null)
                        ? type.content(small).equals(type.content(copy))
                        : (!fieldsExpire && hasEqualPages(type, name));
        if (isEqual) {
            return null;
        }
        return fieldsExpire ? fieldDifference(name) : Report.CONTENT_DIFFERS;
    }

    private @Nullable String fieldDifference(byte[] name) {
        return HashVerifier.difference(
                job.destination(),
                name,
                pages -> source.forEachPage(ValueType.HASH, name, pages),
                Clocks.TOLERANCE_MILLIS);
    }

    /**
     * Looks up every element in the target, which unlike a digest tolerates a scan's duplicates.
     */
    private boolean hasEqualPages(ValueType type, byte[] name) {
        Request length = type.length(name);
        if (job.source().call(length).number() != job.target().call(length).number()) {
            return false;
        }
        var pager = new Pager();
        for (String cursor = ValueType.START; cursor != null; ) {
            String from = cursor;
            Optional<Page> equal = pager.next(count -> equalPage(type, name, from, count, pager));
            if (equal.isEmpty()) {
                return false;
            }
            job.progress().advance(0);
            cursor = equal.get().next();
        }
        return true;
    }

    /** Returns a page of the source if the target has it too. */
    private Optional<Page> equalPage(
            ValueType type, byte[] name, String cursor, int count, Pager pager) {
        Page page = source.page(type, name, cursor, count, pager);
        boolean isEqual =
                type.isIndexed()
                        ? type.content(page)
                                .equals(type.content(target.page(type, name, cursor, count, pager)))
                        : type.isFound(page, job.target().run(type.lookUp(name, page), pager));
        return isEqual ? Optional.of(page) : Optional.empty();
    }

    /** The sizes of both sides, and how many of their keys have deadlines. */
    private record Counts(long source, long target, long expiring) {}

    /**
     * Equal counts prove that the target has no other keys, but only if none can have expired.
     * Otherwise the target is scanned too.
     */
    private void compareCounts() {
        Counts counts = job.progress().retry(this::counts);
        if (counts.source() == counts.target()
                && counts.expiring() == 0
                && !job.report().hasProblems()) {
            return;
        }
        new KeyScan(job.target(), job.progress())
                .run(names -> job.progress().retry(() -> reportExtraKeys(names)));
        long explained = counts.expiring() + job.report().problemCount();
        if (Math.abs(counts.source() - counts.target()) > explained) {
            job.report()
                    .add(
                            Kind.DIFFERS,
                            Subject.database(database),
                            "the source has %s keys, and the target %s"
                                    .formatted(
                                            Humanize.count(counts.source()),
                                            Humanize.count(counts.target())));
        }
    }

    private Counts counts() {
        var from = new Inventory(job.source());
        var to = new Inventory(job.target());
        long expiring =
                from.expiringCount(database)
                        + to.expiringCount(database)
                        + from.expiringHashCount(database)
                        + to.expiringHashCount(database);
        return new Counts(from.keyCount(), to.keyCount(), expiring);
    }

    private boolean hasOnlyDueFields(byte[] name) {
        return comparesFieldDeadlines
                && target.types(List.of(name)).getFirst().valueType() == ValueType.HASH
                && fieldDifference(name) == null;
    }

    private long reportExtraKeys(List<byte[]> names) {
        List<TypedKey> missing =
                source.types(names).stream()
                        .filter(key -> key.type().refusal() == null)
                        .filter(key -> key.type().text().equals(KeyReader.NONE))
                        .toList();
        for (Head head : target.heads(missing, null)) {
            byte[] name = head.key().name();
            long deadline = head.deadline().number();
            if (deadline != Clocks.ABSENT
                    && !Clocks.isDue(job.target(), name, deadline)
                    && !hasOnlyDueFields(name)) {
                job.report()
                        .add(Kind.DIFFERS, Subject.key(database, name), "it is only in the target");
            }
        }
        job.progress().advance(0);
        return missing.size();
    }
}
