package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** One client's {@code CLIENT TRACKING} options and state, for client-side caching. */
public final class Tracker {

    /** Selects the keys for which a client receives invalidation messages. */
    public enum Mode {
        /** The keys that the client has read. */
        DEFAULT,
        /** The keys that the client has read directly after {@code CLIENT CACHING YES}. */
        OPTIN,
        /** The keys that the client has read, except directly after {@code CLIENT CACHING NO}. */
        OPTOUT,
        /** All keys that start with one of the client's prefixes. */
        BCAST
    }

    /** The {@link #redirect()} value of a client that receives its invalidations itself. */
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
     * @param prefixes the key prefixes for {@code BCAST}, with one character per byte. The set is
     *     not copied: a client's successive trackers share it, and {@code Tracking} modifies it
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
     * Clears the effect of {@code CLIENT CACHING} at the start of a request, unless the previous
     * command has {@link Flag#KEEPS_CACHING}.
     *
     * @param previous the previous request's command, or null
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
