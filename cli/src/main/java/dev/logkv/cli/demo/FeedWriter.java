package dev.logkv.cli.demo;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process that the demo kills. It writes a feed into a store, and prints the number of
 * acknowledged trades after each one. Other threads transfer money between {@link Accounts}
 * meanwhile. It runs until it is killed or its output is closed.
 *
 * <p>Arguments: the directory, the feed, and the number of trades to skip.
 */
final class FeedWriter {

    /** How many threads move money. */
    static final int MOVERS = 4;

    /** The pause between two transfers of a thread, which leaves CPU time for the trades. */
    private static final long PAUSE_NANOS = 1_000_000;

    private static final int MONEY_MAX = 100;

    private FeedWriter() {}

    public static void main(String[] args) throws IOException {
        Feed feed = FeedSource.ofArgument(args[1]).begin();
        feed.skip(Long.parseLong(args[2]));
        try (LogKV db = LogKV.open(Path.of(args[0]));
                // Unbuffered, so that no acknowledgement is lost in the kill.
                OutputStream acknowledgements = new FileOutputStream(FileDescriptor.out)) {
            var accounts = new Accounts(db);
            for (int i = 0; i < MOVERS; i++) {
                Thread.ofPlatform().daemon().start(() -> moveMoney(accounts));
            }
            var market = new MarketStore(db);
            for (long written = 1; ; written++) {
                market.add(feed.next(), Durability.BUFFERED);
                acknowledgements.write((written + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    private static void moveMoney(Accounts accounts) {
        var random = ThreadLocalRandom.current();
        while (true) {
            try {
                accounts.move(
                        random.nextInt(Accounts.COUNT),
                        random.nextInt(Accounts.COUNT),
                        random.nextInt(MONEY_MAX));
            } catch (LogKVException.Conflict e) {
                // Every retry conflicted. Nothing was transferred; continue with the next transfer.
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
