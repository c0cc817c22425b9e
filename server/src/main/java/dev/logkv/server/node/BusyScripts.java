package dev.logkv.server.node;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.ScriptException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tracks <i>busy</i> scripts, which have run for longer than {@code busy-reply-threshold} and can
 * be killed.
 *
 * <p>As in Redis, a busy script on the event loop periodically <i>polls</i> that loop, so that
 * other clients get answers. During a poll, every command that could use data or the interpreter is
 * refused with {@code BUSY}. A busy script on a shard thread needs no poll, and delays only its
 * shard's clients.
 *
 * <p>Any script can thus be killed, also one that cannot move to a thread. The earlier replies of
 * its round wait for it if they depend on the commit, or if the round has messages too.
 */
public final class BusyScripts {
    private static final System.Logger LOG = System.getLogger(BusyScripts.class.getName());

    /** The default busy threshold, and the longest that a script may run during a shutdown. */
    private static final long DEFAULT_MILLIS = 5000;

    /**
     * A script execution that has lasted some milliseconds. Only its own thread calls its methods.
     */
    public final class Run {
        private final String name;
        private final Call call;
        private final String description;
        private final String killCommand;
        private volatile boolean isKilled;
        private long millis;
        private String outcome = " has ended";

        private Run(String name, Call call) {
            this.name = name;
            this.call = call;
            description =
                    "script " + name + " of client " + Client.of(call).transport().remoteAddress();
            killCommand = killCommand(call.command().has(Flag.CALLS_FUNCTION));
        }

        /**
         * Logs the script once it is busy, and answers the other clients from then on.
         *
         * @param interrupter runs a poll of the event loop; null on a shard thread
         * @throws ScriptException if the script must end
         */
        public void check(Duration elapsed, @Nullable Executor interrupter) {
            millis = elapsed.toMillis();
            long threshold = thresholdMillis;
            if (threshold > 0 && millis >= threshold && busy.add(this)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "%s is still running after %s ms; %s ends and undoes it"
                                .formatted(description, millis, killCommand));
            }
            boolean isBusy = busy.contains(this);
            if (isBusy && interrupter != null) {
                polling = this;
                try {
                    interrupter.execute(poller);
                } finally {
                    polling = null;
                }
            }
            if (isKilled || (isStopping && (isBusy || millis >= DEFAULT_MILLIS))) {
                outcome = " was killed and undone";
                String cause =
                        isKilled ? "by user with " + killCommand : "because the server is stopping";
                throw new ScriptException("ERR Script killed " + cause + "; it had no effects");
            }
        }

        public void end() {
            if (busy.remove(this)) {
                LOG.log(System.Logger.Level.INFO, description + outcome);
            }
        }

        private String error() {
            return "BUSY Redis is busy running a script. You can only call "
                    + killCommand
                    + " or SHUTDOWN NOSAVE.";
        }
    }

    private final Set<Run> busy = ConcurrentHashMap.newKeySet();
    private volatile long thresholdMillis = DEFAULT_MILLIS;
    private volatile boolean isStopping;
    private Runnable poller = () -> {};
    private @Nullable Run polling;

    /**
     * Sets the action by which a busy script polls the event loop. Call it before the server
     * starts.
     */
    public void setPoller(Runnable action) {
        poller = action;
    }

    /** Returns the time after which a script is busy; 0 for never. */
    public long thresholdMillis() {
        return thresholdMillis;
    }

    /**
     * Raises the busy threshold to at least the script time limit, so that other clients wait for a
     * script within that limit instead of getting {@code BUSY}.
     */
    public void allow(Duration timeMax) {
        thresholdMillis = Math.max(thresholdMillis, timeMax.toMillis());
    }

    public void setThresholdMillis(long millis) {
        thresholdMillis = millis;
    }

    /** Starts tracking a script execution. The caller must call {@link Run#end}. Thread-safe. */
    public Run begin(String name, Call call) {
        return new Run(name, call);
    }

    /** Returns the {@code BUSY} error while a busy script polls the event loop; otherwise null. */
    public @Nullable String error() {
        return polling == null ? null : polling.error();
    }

    /** Writes {@code running_script} of {@code FUNCTION STATS}. */
    public void describeFunction(ReplyBuffer reply) {
        Run run = polling;
        if (run == null || !run.call.command().has(Flag.CALLS_FUNCTION)) {
            reply.nil();
            return;
        }
        reply.map(3);
        List.of("name", run.name, "command").forEach(reply::bulk);
        reply.array(run.call.count());
        run.call.arguments(0).forEach(reply::bulk);
        reply.bulk("duration_ms");
        reply.integer(run.millis);
    }

    /**
     * Kills all busy functions, or if {@code isFunction} is false, all busy {@code EVAL} scripts.
     * Throws if there are none.
     */
    public void kill(boolean isFunction) {
        String error = "NOTBUSY No scripts in execution right now.";
        boolean hasKilled = false;
        for (Run run : busy) {
            if (run.killCommand.equals(killCommand(isFunction))) {
                run.isKilled = true;
                hasKilled = true;
            } else {
                error = run.error();
            }
        }
        if (!hasKilled) {
            throw new CommandException(error);
        }
    }

    /** Aborts long-running scripts from now on, because the server is stopping. Thread-safe. */
    public void stop() {
        isStopping = true;
    }

    private static String killCommand(boolean isFunction) {
        return isFunction ? "FUNCTION KILL" : "SCRIPT KILL";
    }
}
