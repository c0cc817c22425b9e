package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.Overlay;

/**
 * The backend of a standalone server. It alone changes its data, so a read needs no confirmation.
 */
public record LocalBackend(LogKV store, Committer committer) implements Backend {

    @Override
    public boolean isOnlyWriter() {
        return !store.isOpenedReadOnly();
    }

    @Override
    public boolean isRefreshed() {
        return store.isOpenedReadOnly();
    }

    /** Only the threads of a cluster have interpreters. */
    @Override
    public boolean runsOnThread(Run request, ClientSession session, SlotRange slots) {
        return request.runsOnCopy(session)
                && !request.runs(session, each -> each.has(Flag.RUNS_SCRIPT));
    }

    /** There is only one offload. At the limit itself, the event loop gives the error. */
    @Override
    public long offloadBytesMax(Limits limits) {
        return limits.commandBytesMax() - 1L;
    }

    @Override
    public Overlay freeze(Overlay overlay) {
        return overlay.freeze();
    }
}
