package dev.logkv.server.node;

import dev.logkv.server.command.Command;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Tracker;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.resp.Text;
import java.util.Locale;

/** The line of a connection in {@code CLIENT LIST} and {@code ACL LOG}. */
public final class ClientDescription {
    private ClientDescription() {}

    /**
     * Returns the line for a client. Parsers expect all of Redis's fields, so the sizes of buffers
     * that this server lacks are reported as 0.
     */
    public static String of(Client client, PubSub pubSub, long now) {
        ClientSession session = client.session();
        Transaction transaction = session.transaction();
        Command command = session.lastCommand();
        return String.format(
                Locale.ROOT,
                "id=%d addr=%s laddr=%s fd=-1 name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d ssub=%d multi=%d"
                        + " qbuf=%d qbuf-free=0 argv-mem=0 multi-mem=%d rbs=0 rbp=0 obl=0 oll=0 omem=%d tot-mem=%d"
                        + " events=%s cmd=%s user=%s redir=%d resp=%d lib-name=%s lib-ver=%s",
                client.id(),
                client.transport().remoteAddress(),
                client.transport().localAddress(),
                Text.of(session.name()),
                Math.max(0, now - client.connectedMillis()) / 1000,
                Math.max(0, now - client.activeMillis()) / 1000,
                flags(client, now),
                session.database(),
                pubSub.channels().countOf(client),
                pubSub.patterns().countOf(client),
                pubSub.shardChannels().countOf(client),
                transaction == null ? -1 : transaction.size(),
                client.input().queuedBytes(),
                transaction == null ? 0 : transaction.bytes(),
                client.output().unreadBytes(),
                client.retainedBytes() + client.output().unreadBytes(),
                client.output().unreadBytes() > 0 ? "rw" : "r",
                command == null ? "NULL" : command.name(),
                Text.utf8(session.userName()),
                session.redirect(),
                session.isResp3() ? 3 : 2,
                Text.of(session.libraryName()),
                Text.of(session.libraryVersion()));
    }

    private static String flags(Client client, long now) {
        ClientSession session = client.session();
        Tracker tracker = session.tracker();
        String flags =
                (session.isMonitoring() ? "O" : "")
                        + (session.isSubscribed() ? "P" : "")
                        + (session.transaction() != null ? "x" : "")
                        + (client.isBlocked() ? "b" : "")
                        + (tracker != null ? "t" : "")
                        + (tracker != null && tracker.isRedirectBroken() ? "R" : "")
                        + (tracker != null && tracker.mode() == Tracker.Mode.BCAST ? "B" : "")
                        + (session.watched().isDirty(now) ? "d" : "")
                        + (client.transport().isUnixSocket() ? "U" : "")
                        + (session.isReadOnly() ? "r" : "")
                        + (session.isNoEvict() ? "e" : "")
                        + (session.isNoTouch() ? "T" : "");
        return flags.isEmpty() ? "N" : flags;
    }
}
