package dev.logkv.cli.migrate.read;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.server.client.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Visits all keys of the selected database in batches. A key may be visited more than once. */
public final class KeyScan {

    private static final int BATCH_KEYS_MAX = 2000;

    /**
     * The size of the key names at which a batch ends, so that its pipelined requests fit in the
     * socket buffers. Otherwise client and server could both block while sending.
     */
    private static final int BATCH_NAME_BYTES_MAX = 64 << 10;

    private static final int RESTARTS_MAX = 5;

    private final Deployment deployment;
    private final byte @Nullable [] pattern;
    private final ProgressReporter progress;

    /** Creates a scan of the keys that match a glob pattern, or of all keys if it is null. */
    public KeyScan(Deployment deployment, byte @Nullable [] pattern, ProgressReporter progress) {
        this.pattern = pattern;
        this.deployment = deployment;
        this.progress = progress;
    }

    /**
     * Runs the scan. It starts again if a master is replaced or restarted, which invalidates its
     * cursor or hides keys from it.
     *
     * @return the sum of the visitor's results in the complete scan
     */
    public long run(ToLongFunction<List<byte[]>> visitor) {
        long doneBefore = progress.done();
        for (int restarts = 0; restarts <= RESTARTS_MAX; restarts++) {
            OptionalLong sum = attempt(visitor);
            if (sum.isPresent()) {
                return sum.getAsLong();
            }
            progress.say("a master of the " + deployment.side() + " has changed; scanning again");
            progress.advance(doneBefore - progress.done());
        }
        throw CommandFailure.unusable("the masters of the " + deployment.side() + " keep changing");
    }

    private OptionalLong attempt(ToLongFunction<List<byte[]>> visitor) {
        Masters masters = progress.retry(this::masters);
        long sum = 0;
        for (Endpoint master : masters.owners().values().stream().distinct().toList()) {
            var pager = new Pager(BATCH_KEYS_MAX);
            String cursor = ValueType.START;
            do {
                String from = cursor;
                Optional<Reply> page = progress.retry(() -> page(master, from, pager));
                if (page.isEmpty()) {
                    return OptionalLong.empty();
                }
                cursor = page.get().at(0).text();
                sum += visit(page.get().at(1).strings(), visitor);
            } while (!cursor.equals(ValueType.START));
        }
        return masters.equals(progress.retry(this::masters))
                ? OptionalLong.of(sum)
                : OptionalLong.empty();
    }

    private record Masters(Map<Integer, Endpoint> owners, List<String> runIds) {}

    private Masters masters() {
        return new Masters(
                deployment.refresh().owners(),
                new Inventory(deployment).values("server", "run_id"));
    }

    /** Returns a master's next {@code SCAN} reply, or empty if the node is no longer a master. */
    private Optional<Reply> page(Endpoint master, String cursor, Pager pager) {
        if (!deployment.topology().masters().contains(master)) {
            return Optional.empty();
        }
        return pager.next(count -> {
            Object[] scan =
                    pattern == null
                            ? new Object[] {"SCAN", cursor, "COUNT", count}
                            : new Object[] {"SCAN", cursor, "COUNT", count, "MATCH", pattern};
            Reply reply = deployment.call(master, pager, scan);
            reply.check();
            return Optional.of(reply);
        });
    }

    private long visit(List<byte[]> names, ToLongFunction<List<byte[]>> visitor) {
        long sum = 0;
        long bytes = 0;
        int start = 0;
        for (int end = 1; end <= names.size(); end++) {
            bytes += names.get(end - 1).length;
            if (end == names.size() || bytes >= BATCH_NAME_BYTES_MAX) {
                sum += visitor.applyAsLong(names.subList(start, end));
                start = end;
                bytes = 0;
            }
        }
        return sum;
    }
}
