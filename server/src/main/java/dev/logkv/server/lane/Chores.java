package dev.logkv.server.lane;

import dev.logkv.server.spi.Effects;
import java.util.List;

/**
 * Runs the {@link Chore}s of a lane in order, and only while the lane may write. Chores run in
 * separate {@link Round rounds}, called <i>sweeps</i>, so a chore's failure never affects a client.
 * While they have a backlog, sweeps alternate with the clients' rounds.
 */
final class Chores {
    private final Workspace work;
    private final Chore[] all;
    private final Dispatcher dispatcher;
    private boolean isDue;
    private boolean isSweep;

    Chores(List<Chore> all, Workspace work, Dispatcher dispatcher) {
        this.work = work;
        this.all = all.toArray(Chore[]::new);
        this.dispatcher = dispatcher;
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
        if (!work.backend().isFollower() && !work.pause().isActive()) {
            for (Chore chore : all) {
                chore.beginRound(dispatcher);
            }
        }
    }

    void sweep() {
        isDue = false;
        for (Chore chore : all) {
            if (!work.backend().isFollower()
                    && !work.keyspace().overlay().isRoundFull()
                    && (!work.pause().isActive()
                            || (work.pause().isOnlyStalled() && chore.sweepsInStall()))) {
                isDue |= chore.sweep(dispatcher);
            }
        }
    }

    void count(Effects effects) {
        for (Chore chore : all) {
            isDue |= chore.count(effects);
        }
    }

    /** Returns the longest delay of writing clients that the store or any chore requests. */
    long writeDelayMillis() {
        long millis = work.backend().committer().writeDelayMillis();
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
