package dev.logkv.server.lane;

import dev.logkv.server.spi.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Holds blocking pops back before a planned handover, until the earlier {@link Deliveries} are
 * confirmed. The next leader then finds no receipt, and repeats no job. Other commands still run,
 * so that a client can save its job.
 */
record DeliveryDrain(Lane lane, Deliveries deliveries) implements Replica.Drain {

    @Override
    public CompletableFuture<?> begin() {
        var drained = new CompletableFuture<Boolean>();
        set(drained);
        return drained;
    }

    @Override
    public void end() {
        set(null);
    }

    private void set(@Nullable CompletableFuture<Boolean> drained) {
        Workspace work = lane.workspace();
        Runnable job =
                () -> {
                    deliveries.setDrain(drained);
                    work.blocked().setHeld(drained != null);
                    lane.scheduleSweep(); // a further round sees whether the drain is over
                };
        try {
            work.loop().execute(() -> lane.submit(job));
        } catch (RejectedExecutionException _) {
            // The server has stopped, and delivers nothing.
        }
    }
}
