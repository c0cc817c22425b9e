package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.SlotRange;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a lane does for one request of a client. Each kind gives the client one reply. */
public sealed interface Request {

    /**
     * A command that has passed its checks.
     *
     * @param user the user that it was checked for, or null if it must be checked again in its lane
     * @param slot the slot by which it was routed, or {@link Slots#NONE}
     * @param shard the slots that this slot's shard had then
     * @param nextScanSlot see {@link Caller#nextScanSlot}
     * @param gather its progress, if it runs on several shards
     * @param retry null in its first attempt
     */
    record Run(
            Command command,
            Parsed parsed,
            @Nullable User user,
            int slot,
            SlotRange shard,
            int nextScanSlot,
            @Nullable Gather gather,
            @Nullable Retry retry)
            implements Request {

        public Run(Command command, Parsed parsed, @Nullable User user) {
            this(command, parsed, user, Slots.NONE, SlotRange.ALL, 0, null, null);
        }

        public byte[][] arguments() {
            return parsed.arguments();
        }

        /** Returns whether it runs some kind of command, itself or in its session's transaction. */
        public boolean runs(ClientSession session, Predicate<Command> kind) {
            Transaction transaction = session.transaction();
            return (transaction != null && command.has(Flag.RUNS_TRANSACTION))
                    ? transaction.has(kind)
                    : kind.test(command);
        }

        /**
         * Returns whether it was routed to a shard, and runs only {@linkplain Command#isShardLocal
         * local} commands, for which a {@linkplain ClientSession#copy copy} of its session will do.
         */
        public boolean isShardLocal(ClientSession session) {
            return slot != Slots.NONE && runsOnCopy(session);
        }

        /** Returns the same for a request that need not have been routed. */
        public boolean runsOnCopy(ClientSession session) {
            return session.isCopyable() && !runs(session, each -> !each.isShardLocal());
        }

        public Retry.Place place() {
            return retry == null ? Retry.Place.ANY : retry.place();
        }

        public Run at(int slot, SlotRange shard, int nextScanSlot) {
            return new Run(command, parsed, user, slot, shard, nextScanSlot, gather, retry);
        }

        public Run with(Gather gather) {
            return new Run(command, parsed, user, slot, shard, nextScanSlot, gather, retry);
        }

        public Run with(Retry retry) {
            return new Run(command, parsed, user, slot, shard, nextScanSlot, gather, retry);
        }

        public Run withoutRetry() {
            return new Run(command, parsed, user, slot, shard, nextScanSlot, gather, null);
        }

        public Run with(byte[][] arguments) {
            return new Run(
                    command, new Parsed(arguments), user, slot, shard, nextScanSlot, gather, retry);
        }
    }

    /** A request that has run on all its shards. */
    record Gathered(Gather gather) implements Request {}

    /** A request that was refused with an error. */
    record Refusal(String error) implements Request {}

    /** A request whose reply needs no data, such as one that a transaction has queued. */
    record Answer(Consumer<ReplyBuffer> writer) implements Request {}
}
