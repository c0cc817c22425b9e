package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** How one client has turned on client-side caching. */
public final class Tracker {

    /** The keys of whose changes a client is told. */
    public enum Mode {
        /** Those that it has read. */
        DEFAULT,
        /** Those that it has read after {@code CLIENT CACHING YES}. */
        OPTIN,
        /** Those that it has read, except after {@code CLIENT CACHING NO}. */
        OPTOUT,
        /** All that have one of its prefixes. */
        BCAST
    }

    /** The redirection of a client that gets its own messages. */
    public static final long NO_REDIRECT = 0;

    private final Mode mode;
    private final NavigableSet<String> prefixes;
    private final long redirect;
    private final boolean noLoop;
    private boolean overridden;
    private boolean redirectBroken;

    /**
     * Creates a tracker.
     *
     * @param prefixes with one character per byte. The set passes from one tracker of a client to
     *     the next, and the node's tracking changes it
     * @param redirect the id of the client that gets the messages, or {@link #NO_REDIRECT}
     * @param noLoop whether the client is not told of its own changes
     */
    public Tracker(Mode mode, NavigableSet<String> prefixes, long redirect, boolean noLoop) {
        this.mode = mode;
        this.prefixes = prefixes;
        this.redirect = redirect;
        this.noLoop = noLoop;
    }

    public Mode mode() {
        return mode;
    }

    public NavigableSet<String> prefixes() {
        return prefixes;
    }

    public long redirect() {
        return redirect;
    }

    public boolean isNoLoop() {
        return noLoop;
    }

    /** Returns whether {@code CLIENT CACHING} applies to the current command or transaction. */
    public boolean isOverridden() {
        return overridden;
    }

    public void setOverridden(boolean overridden) {
        this.overridden = overridden;
    }

    /** Returns whether a message was lost, because the target of the redirection had gone. */
    public boolean isRedirectBroken() {
        return redirectBroken;
    }

    /**
     * Ends the effect of {@code CLIENT CACHING}, which outlasts other {@code CLIENT} commands.
     *
     * @param previous the command of the request before the one that starts, if it had one
     */
    void beginRequest(@Nullable Command previous) {
        overridden &= previous != null && previous.has(Flag.KEEPS_CACHING);
    }

    public void breakRedirect() {
        redirectBroken = true;
    }

    public boolean tracksCurrentReads() {
        return switch (mode) {
            case DEFAULT -> true;
            case OPTIN -> overridden;
            case OPTOUT -> !overridden;
            case BCAST -> false;
        };
    }
}
