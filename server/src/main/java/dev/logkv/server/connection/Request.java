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

/**
 * A client's request in the form that a lane (the serial executor of a store) runs. Each kind
 * produces exactly one reply.
 */
public sealed interface Request {

    /**
     * A command that has passed its checks.
     *
     * @param user the user whose permissions were checked, or null if the lane must check again
     * @param slot the hash slot by which the request was routed, or {@link Slots#NONE}
     * @param shard the slot range of the target shard at the time of routing
     * @param nextScanSlot see {@link Caller#nextScanSlot}
     * @param gather the progress of a command that runs on several shards; otherwise null
     * @param retry the state kept from earlier attempts; null in the first attempt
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

        /**
         * Returns whether the command matches a predicate; for {@code EXEC}, whether any queued
         * command does.
         */
        public boolean runs(ClientSession session, Predicate<Command> kind) {
            Transaction transaction = session.transaction();
            return (transaction != null && command.has(Flag.RUNS_TRANSACTION))
                    ? transaction.has(kind)
                    : kind.test(command);
        }

        /** Returns whether this request was routed to a shard, and {@link #runsOnCopy} holds. */
        public boolean isShardLocal(ClientSession session) {
            return slot != Slots.NONE && runsOnCopy(session);
        }

        /**
         * Returns whether this request can run on a {@linkplain ClientSession#copy copy} of its
         * session, which requires that all its commands are {@linkplain Command#isShardLocal
         * shard-local}.
         */
        public boolean runsOnCopy(ClientSession session) {
            return session.isCopyable() && !runs(session, each -> !each.isShardLocal());
        }

        /**
         * Returns whether this request begins a turn. One that only sets up a connection or a
         * transaction does not.
         */
        public boolean beginsTurn() {
            return !command.has(Flag.HANDSHAKE) && !command.has(Flag.BEGINS_TRANSACTION);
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
