package dev.logkv.engine.typed.bucket;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The indexes that a write to a bucket must maintain. Immutable.
 *
 * @param hasUndeclared whether the store may have further indexes, whose functions this process
 *     does not know. They must be dropped before a write
 */
record Layout(List<ActiveIndex> indexes, boolean hasUndeclared) {

    Layout {
        assert indexes.stream().map(ActiveIndex::name).distinct().count() == indexes.size();
        assert indexes.stream().map(each -> each.row().id()).distinct().count() == indexes.size();
    }

    /** Returns whether a write has no index to maintain or drop. */
    boolean isEmpty() {
        return indexes.isEmpty() && !hasUndeclared;
    }

    @Nullable ActiveIndex find(String name) {
        for (ActiveIndex active : indexes) {
            if (active.name().equals(name)) {
                return active;
            }
        }
        return null;
    }

    List<String> names() {
        return indexes.stream().map(ActiveIndex::name).toList();
    }

    /** Returns the named indexes that are not built. */
    List<ActiveIndex> unbuilt(List<String> names) {
        return indexes.stream()
                .filter(active -> !active.row().isBuilt() && names.contains(active.name()))
                .toList();
    }

    /** Returns whether all these indexes are still active under the same ids, and are not built. */
    boolean isBuilding(List<ActiveIndex> planned) {
        return planned.stream()
                .allMatch(each -> {
                    ActiveIndex now = find(each.name());
                    return now != null && now.row().id() == each.row().id() && !now.row().isBuilt();
                });
    }

    /** Returns this layout with one index added or replaced. */
    Layout with(ActiveIndex active) {
        var all = new ArrayList<>(indexes);
        all.removeIf(each -> each.name().equals(active.name()));
        all.add(active);
        return new Layout(List.copyOf(all), hasUndeclared);
    }
}
