package dev.logkv.engine.tree.version;

import java.util.List;

/**
 * A version edit: the changes from one version to the next. They become durable atomically.
 *
 * @param changes the changes, applied in order
 */
public record Edit(List<VersionChange> changes) {

    public Edit {
        changes = List.copyOf(changes);
    }
}
