package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Paged;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.server.rdb.RdbGroup;
import dev.logkv.server.rdb.RdbStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A Redis stream read from an RDB snapshot or a {@code DUMP} payload. */
final class SavedStream implements StreamView {
    private final RdbStream stream;
    private final ProgressReporter progress;
    private final Map<Group, RdbGroup> groups = new TreeMap<>(Comparator.comparing(Group::name));

    SavedStream(RdbStream stream, ProgressReporter progress) {
        this.stream = stream;
        this.progress = progress;
        for (RdbGroup group : stream.groups()) {
            Long read = group.entriesRead() == RdbGroup.UNKNOWN ? null : group.entriesRead();
            groups.put(
                    new Group(
                            ByteBuffer.wrap(group.name()),
                            group.lastId(),
                            read,
                            group.pendingCount()),
                    group);
        }
    }

    @Override
    public Map<String, String> counters() {
        RdbStream.Counters saved = stream.counters();
        Map<String, String> counters = new LinkedHashMap<>();
        counters.put(LENGTH, Long.toString(saved.length()));
        counters.put(LAST_ID, saved.lastId().toString());
        if (stream.hasAllCounters()) {
            counters.put(ENTRIES_ADDED, Long.toString(saved.entriesAdded()));
            counters.put(MAX_DELETED_ID, saved.maxDeletedId().toString());
        }
        return counters;
    }

    @Override
    public Paged<Entry> entries() {
        return singly(
                stream.entries(),
                entry ->
                        new Entry(
                                entry.id(),
                                entry.strings().stream().map(ByteBuffer::wrap).toList()));
    }

    @Override
    public List<Group> groups() {
        return List.copyOf(groups.keySet());
    }

    @Override
    public Set<ByteBuffer> consumers(Group group) {
        return saved(group).consumers().stream()
                .map(member -> ByteBuffer.wrap(member.name()))
                .collect(Collectors.toSet());
    }

    @Override
    public Paged<Pending> pending(Group group, Pager pager) {
        return singly(
                saved(group).pending(),
                entry ->
                        new Pending(
                                entry.id(),
                                ByteBuffer.wrap(entry.consumer()),
                                entry.millis(),
                                entry.count()));
    }

    @Override
    public boolean hasProducers() {
        return stream.hasProducers();
    }

    private RdbGroup saved(Group group) {
        return Objects.requireNonNull(groups.get(group));
    }

    private <S, T> Paged<T> singly(Supplier<@Nullable S> cursor, Function<S, T> convert) {
        return new Paged<>(
                new Pager(1),
                progress,
                (_, _, _) -> {
                    S next = cursor.get();
                    return next == null ? List.of() : List.of(convert.apply(next));
                });
    }
}
