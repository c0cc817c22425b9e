package dev.logkv.engine.version;

import java.util.List;

/**
 * The changes from one version to the next. They become durable together or not at all.
 *
 * @param changes applied in their order
 */
public record Edit(List<VersionChange> changes) {

    public Edit {
        changes = List.copyOf(changes);
    }
}
