package dev.logkv.server.failure;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** The server that {@link KillTest} kills. Its arguments are a directory, sync and a fault. */
public final class KillProgram {

    /** Small, so that kills also interrupt flushes and compactions. */
    private static final long SEGMENT_BYTES = 1 << 20;

    /** A seeded bug in the committer. */
    enum Fault {
        NONE,
        /** Acknowledges each round that changes a counter without writing it. */
        LOST_WRITE,
        /** Crashes after writing a round without one of its accounts. */
        PARTIAL_TRANSACTION
    }

    private KillProgram() {}

    public static void main(String[] arguments) throws IOException {
        ServerOptions options =
                ServerOptions.builder().port(0).sync(Boolean.parseBoolean(arguments[1])).build();
        Fault fault = Fault.valueOf(arguments[2]);
        try (LogKV store =
                LogKV.open(
                        Path.of(arguments[0]),
                        Options.builder().segmentBytes(SEGMENT_BYTES).build())) {
            ServerProgram.serve(
                    DecoratedServer.start(
                            store,
                            options,
                            Long.MAX_VALUE,
                            (effects, real) -> commit(fault, effects, real)));
        }
    }

    private static CompletableFuture<Void> commit(Fault fault, Effects effects, Committer real) {
        if (fault == Fault.LOST_WRITE && remove(effects, ":counter")) {
            return CompletableFuture.completedFuture(null);
        }
        if (fault == Fault.PARTIAL_TRANSACTION && remove(effects, "account:0")) {
            real.commit(effects).join();
            Runtime.getRuntime().halt(1);
        }
        return real.commit(effects);
    }

    /** Removes the writes to keys with a suffix, and returns whether there were any. */
    private static boolean remove(Effects effects, String suffix) {
        boolean removed = false;
        for (Effects.Changes changes : effects.buckets()) {
            removed |= changes.writes().removeIf(write -> Text.of(write.key()).endsWith(suffix));
        }
        return removed;
    }
}
