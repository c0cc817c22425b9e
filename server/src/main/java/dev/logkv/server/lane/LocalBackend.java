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
 * The backend of a standalone server. Unlike a Raft leader, it can answer reads without confirming
 * with other nodes that its data is current.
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

    /**
     * Returns whether a shard thread can run a request. Scripts are excluded, because a standalone
     * server's shard thread has no Lua interpreter.
     */
    @Override
    public boolean runsOnThread(Run request, ClientSession session, SlotRange slots) {
        return request.runsOnCopy(session)
                && !request.runs(session, each -> each.has(Flag.RUNS_SCRIPT));
    }

    /**
     * Returns one byte less than a command's memory limit. The limit need not be divided, since
     * only one shard thread runs at a time. An oversized request hits this lower limit first, and
     * so moves back to the event loop, which reports the error.
     */
    @Override
    public long offloadBytesMax(Limits limits) {
        return limits.commandBytesMax() - 1L;
    }

    @Override
    public Overlay freeze(Overlay overlay) {
        return overlay.freeze();
    }
}
