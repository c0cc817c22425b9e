package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.resp.Text;
import java.util.Locale;

/** The line of a connection in {@code CLIENT LIST} and {@code ACL LOG}. */
public final class ClientDescription {
    private ClientDescription() {}

    /** Parsers expect all of Redis's fields, so those of buffers that do not exist here are 0. */
    public static String of(Executor executor, Client client, long now) {
        PubSub pubSub = executor.pubSub();
        Transaction transaction = client.transaction();
        Command command = client.lastCommand();
        return String.format(
                Locale.ROOT,
                "id=%d addr=%s laddr=%s fd=-1 name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d ssub=%d multi=%d"
                        + " qbuf=%d qbuf-free=0 argv-mem=0 multi-mem=%d rbs=0 rbp=0 obl=0 oll=0 omem=%d tot-mem=%d"
                        + " events=%s cmd=%s user=%s redir=%d resp=%d lib-name=%s lib-ver=%s",
                client.id(),
                client.transport().remoteAddress(),
                client.transport().localAddress(),
                Text.of(client.name()),
                Math.max(0, now - client.connectedMillis()) / 1000,
                Math.max(0, now - client.activeMillis()) / 1000,
                flags(executor, client, now),
                client.database(),
                pubSub.channels().countOf(client),
                pubSub.patterns().countOf(client),
                pubSub.shardChannels().countOf(client),
                transaction == null ? -1 : transaction.queue().size(),
                client.queuedBytes(),
                transaction == null ? 0 : transaction.bytes(),
                client.unreadBytes(),
                client.retainedBytes() + client.unreadBytes(),
                client.unreadBytes() > 0 ? "rw" : "r",
                command == null ? "NULL" : command.name(),
                Text.utf8(client.userName()),
                client.redirect(),
                client.isResp3() ? 3 : 2,
                Text.of(client.libraryName()),
                Text.of(client.libraryVersion()));
    }

    private static String flags(Executor executor, Client client, long now) {
        Tracker tracker = client.tracker();
        String flags =
                (executor.pubSub().isSubscribed(client) ? "P" : "")
                        + (client.transaction() != null ? "x" : "")
                        + (client.isWaiting() ? "b" : "")
                        + (tracker != null ? "t" : "")
                        + (tracker != null && tracker.isRedirectBroken() ? "R" : "")
                        + (tracker != null && tracker.mode() == Tracker.Mode.BCAST ? "B" : "")
                        + (executor.watches().isDirty(client, now) ? "d" : "")
                        + (client.isReadOnly() ? "r" : "")
                        + (client.isNoEvict() ? "e" : "");
        return flags.isEmpty() ? "N" : flags;
    }
}
