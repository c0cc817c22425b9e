package dev.logkv.server.lane;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Pause;
import dev.logkv.server.spi.Effects;
import java.util.List;

/**
 * Runs the {@link Chore}s of a lane in order, and only while the lane may write. They have rounds
 * of their own, the <i>sweeps</i>, so their failure never affects a client. While they have a
 * backlog, sweeps alternate with the clients' rounds.
 */
final class Chores {
    private final Chore[] all;
    private final Backend backend;
    private final Keyspace keyspace;
    private final Dispatcher dispatcher;
    private final Pause pause;
    private boolean isDue;
    private boolean isSweep;

    Chores(List<Chore> all, Workspace work, Dispatcher dispatcher, Pause pause) {
        this.all = all.toArray(Chore[]::new);
        this.dispatcher = dispatcher;
        this.pause = pause;
        backend = work.backend();
        keyspace = work.keyspace();
    }

    boolean isDue() {
        return isDue;
    }

    void setDue(boolean due) {
        isDue = due;
    }

    /** Decides whether the round that begins is a sweep. */
    void chooseRound(boolean isStopped) {
        isSweep = isDue && !isSweep && !isStopped;
    }

    /** Returns whether the latest round is a sweep. */
    boolean isSweep() {
        return isSweep;
    }

    void beginRound() {
        if (!backend.isFollower() && !pause.isActive()) {
            for (Chore chore : all) {
                chore.beginRound(dispatcher);
            }
        }
    }

    void sweep() {
        isDue = false;
        for (Chore chore : all) {
            if (!backend.isFollower()
                    && !keyspace.overlay().isRoundFull()
                    && (!pause.isActive() || (pause.isOnlyStalled() && chore.sweepsInStall()))) {
                isDue |= chore.sweep(dispatcher);
            }
        }
    }

    void count(Effects effects) {
        for (Chore chore : all) {
            isDue |= chore.count(effects);
        }
    }

    /** Returns for how long writers should be held back, for the store or for any chore. */
    long writeDelayMillis() {
        long millis = backend.committer().writeDelayMillis();
        for (Chore chore : all) {
            millis = Math.max(millis, chore.writeDelayMillis());
        }
        return millis;
    }

    void distrust() {
        for (Chore chore : all) {
            chore.distrust();
        }
    }
}
