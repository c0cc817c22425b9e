package dev.logkv.tests.backup.uplink;

import dev.logkv.BackupStorage;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.util.Arrays;

/**
 * One process's connection to an object store, in simulated time. Its uploads share the bandwidth
 * equally. A request takes effect only if the link stays up until its last byte has arrived.
 */
final class Link {
    private final Lockstep time;
    private final double bytesPerMilli;
    private long latencyMillis;
    private boolean isDown;
    private int uploads;

    /** The bytes that an upload would have sent if it had run since the start. */
    private double share;

    private long sharedUntilMillis;

    /** Counts the events after which an upload must estimate its end again. */
    private int changes;

    Link(Lockstep time, long bytesPerSecond, long latencyMillis) {
        this.time = time;
        this.bytesPerMilli = bytesPerSecond / 1_000.0;
        this.latencyMillis = latencyMillis;
    }

    void setLatency(long millis) {
        latencyMillis = millis;
    }

    void setDown(boolean down) {
        isDown = down;
        changes++;
    }

    BackupStorage to(BackupStorage storage) {
        return Interception.of(
                BackupStorage.class,
                (ignored, method, arguments) -> {
                    if (!method.getName().equals("location")) {
                        send(
                                Arrays.stream(arguments)
                                        .mapToLong(each ->
                                                each instanceof byte[] body ? body.length : 0)
                                        .sum());
                    }
                    return Interception.call(storage, method, arguments);
                });
    }

    private void send(long bytes) throws IOException {
        time.sleep(latencyMillis);
        count(1);
        double end = share + bytes;
        while (share < end && !isDown) {
            int seen = changes;
            time.waitFor(
                    () -> changes != seen, (long) ((end - share) * uploads / bytesPerMilli) + 1);
            settle();
        }
        count(-1);
        if (isDown) {
            throw new IOException("the link is down");
        }
    }

    private void count(int moreUploads) {
        settle();
        uploads += moreUploads;
        changes++;
    }

    private void settle() {
        share += uploads == 0 ? 0 : (time.millis() - sharedUntilMillis) * bytesPerMilli / uploads;
        sharedUntilMillis = time.millis();
    }
}
