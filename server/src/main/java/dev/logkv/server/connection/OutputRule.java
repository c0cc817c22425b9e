package dev.logkv.server.connection;

/**
 * Decides how large the reply of a request may be. These are the pure functions of the {@link
 * OutputQueue}.
 *
 * <p>The size of a reply is known only once its command runs. So while the largest possible reply
 * would not fit, each request gets a limit. A <i>turn</i> (a short pipeline) of several requests
 * begins only if there is room for {@link Limits#contiguousBytes} of replies.
 *
 * <p>Once the replies of a turn have passed its <i>bound</i>, further replies are <i>late</i>. The
 * turn is interrupted only before a late reply that is large, because postponing a small reply
 * saves no memory, and programs rely on the {@code LTRIM} that directly follows an {@code LRANGE}.
 */
record OutputRule(Limits limits) {
    /** The total of a turn's late replies after which only tiny replies count as small. */
    static final long LATE_BYTES_MAX = 64 << 10;

    /**
     * The size of a reply that never interrupts a turn, such as a status, a number or an error. A
     * turn has too few requests for these to add up.
     */
    static final long TINY_BYTES = 256;

    /** The most input that the turn of a light client has after its first request. */
    private static final int LIGHT_TURN_BYTES = 2 << 10;

    /**
     * The output of all clients.
     *
     * @param excessBytes the part of the unread output above each client's ordinary amount
     * @param reservedBytes the replies that await a commit
     * @param isSetAside whether room for the largest reply is set aside for a woken client
     * @param hasWaiters whether any client waits for memory
     */
    record Memory(
            long unreadBytes,
            long excessBytes,
            long reservedBytes,
            boolean isSetAside,
            boolean hasWaiters) {}

    /**
     * A client and its turn.
     *
     * @param isWoken whether the room that is set aside is for this client
     * @param isPrompt see {@link ClientOutput#isPrompt}
     * @param isExtended whether the turn should finish, because its writes would be refused after
     *     an interruption
     * @param requestBytesLeft the size of the turn's requests after the next one
     * @param replyBytes the size of the turn's replies so far; 0 unless the turn has begun
     * @param lateBytes the size of the late replies among them
     */
    record Reader(
            boolean isWoken,
            boolean isPrompt,
            boolean isMidTurn,
            boolean isExtended,
            long requestBytesLeft,
            long replyBytes,
            long lateBytes) {

        /** Returns whether the client reads promptly, and its turn has few requests. */
        boolean isLight() {
            return isPrompt && requestBytesLeft <= LIGHT_TURN_BYTES;
        }
    }

    /** What is known of a request before it runs. */
    enum Kind {
        /** It can be undone, and can wait. Most commands on keys are of this kind. */
        ORDINARY,
        /** It can be undone, but does not wait for memory, which would extend its timeout. */
        BLOCKING,
        /** It cannot be undone, so its reply has no limit. */
        FINAL,
        /** It cannot be undone, but its reply is tiny or repeats the request. */
        BRIEF,
        /** Part of its work is done, so it is neither undone nor made to wait. */
        BEGUN
    }

    /**
     * Returns the limit for a client's next request.
     *
     * @param beginsTurn false if the request only sets up a connection or a transaction
     */
    ReplyLimit decide(Memory memory, Reader reader, Kind kind, boolean beginsTurn) {
        long room = roomFor(memory, reader);
        long bound = boundOf(memory, room);
        if (reader.isExtended()) {
            // The largest reply after this bound still leaves the client within its limit.
            bound = Math.max(bound, limits.commandBytesMax() - limits.contiguousBytes());
            room =
                    Math.max(
                            room,
                            freeBytes(memory)
                                    - (memory.isSetAside() ? limits.commandBytesMax() : 0));
        }
        if (reader.replyBytes() > bound) {
            boolean hasAllowance = reader.lateBytes() < LATE_BYTES_MAX;
            return ReplyLimit.ofLateReply(
                    switch (kind) {
                        case ORDINARY, BLOCKING -> hasAllowance ? Clients.SMALL_BYTES : TINY_BYTES;
                        case FINAL, BEGUN -> hasAllowance ? Long.MAX_VALUE : 0;
                        case BRIEF -> Long.MAX_VALUE;
                    });
        }
        if (kind == Kind.BLOCKING || kind == Kind.BEGUN) {
            return ReplyLimit.NONE;
        }
        if (reader.isMidTurn()) {
            room = Math.max(room, limits.contiguousBytes() - reader.replyBytes());
        } else if (room < limits.contiguousBytes() && beginsTurn && !mayBegin(memory, reader)) {
            return ReplyLimit.ofMemory(0);
        }
        return kind == Kind.ORDINARY
                ? ReplyLimit.ofMemory(Math.max(room, Clients.SMALL_BYTES))
                : ReplyLimit.NONE;
    }

    /**
     * Returns the memory that a client's next reply may take. If only some clients' excess makes
     * memory scarce, as that of a paused subscriber does, the others may use half of the rest. They
     * get no more than a turn needs while a client waits, so that they add no excess and cannot
     * starve that client. Light clients, which hold memory only for a moment, may borrow from the
     * room for the largest reply.
     */
    long roomFor(Memory memory, Reader reader) {
        long largest = limits.commandBytesMax();
        long contiguous = limits.contiguousBytes();
        long free = freeBytes(memory) - (memory.isSetAside() ? largest : 0);
        if (reader.isWoken() || free >= largest) {
            return Long.MAX_VALUE;
        }
        long bytes = free + memory.excessBytes() >= largest ? free / 2 : 0;
        long borrowed = reader.isLight() && freeBytes(memory) >= 2 * contiguous ? contiguous : 0;
        return Math.max(borrowed, memory.hasWaiters() ? Math.min(bytes, contiguous) : bytes);
    }

    /**
     * Returns the size of a turn's replies after which further replies are late. It is higher while
     * memory is plentiful. Excess does not count, so that one paused client cannot lower the bound.
     */
    private long boundOf(Memory memory, long room) {
        boolean isPlentiful =
                memory.unreadBytes() - memory.excessBytes() <= limits.totalBytesMax() / 4
                        && room >= limits.contiguousBytes();
        return isPlentiful ? limits.turnBytesMax() : limits.contiguousBytes();
    }

    /**
     * Returns whether a turn may begin without its room, provided that its first reply is small: if
     * it has no further request, or if its client reads promptly and leaves half of the room for
     * the largest reply to the light clients.
     */
    private boolean mayBegin(Memory memory, Reader reader) {
        long keptBytes = limits.commandBytesMax() / 2 + 2 * limits.contiguousBytes();
        return reader.requestBytesLeft() <= 0
                || (reader.isPrompt() && freeBytes(memory) >= keptBytes);
    }

    private long freeBytes(Memory memory) {
        return limits.totalBytesMax() - memory.unreadBytes() - memory.reservedBytes();
    }
}
