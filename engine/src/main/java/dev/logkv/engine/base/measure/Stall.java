package dev.logkv.engine.base.measure;

/** One write stall in progress. The stalled writer closes it to record the duration. */
public final class Stall implements AutoCloseable {

    private final StallCounter counter;
    private final Recorded event;
    private final long beganNanos = System.nanoTime();

    Stall(StallCounter counter, Recorded event) {
        this.counter = counter;
        this.event = event;
    }

    @Override
    public void close() {
        counter.add(System.nanoTime() - beganNanos);
        event.ended(0, 0);
    }
}
