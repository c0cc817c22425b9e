package dev.logkv.cli.demo;

import dev.logkv.Durability;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs the demo and prints its results section by section. Every write is the next trade of one
 * endless feed, so the store must always hold exactly a prefix of that feed. Not thread-safe.
 */
public final class Demo {

    private static final int READS_MAX = 100_000;
    private static final int READS_FOR_A_SCAN = 10;
    private static final int SCANNED_TRADES = 10;
    private static final int SHOWN_TRADES = 5;
    private static final int SYNCED_WRITES_MAX = 500;
    private static final int SYNCED_SHARE = 10;
    private static final int SAMPLE_KEYS = 100_000;
    private static final int KILLS = 3;

    /**
     * The minimum number of trades before a writer process is killed. The actual number is random
     * between N and 2N, where N is the larger of this minimum and a tenth of the demo's trade
     * count.
     */
    private static final int KILLED_TRADES_MIN = 5_000;

    private static final int KILLED_SHARE = 10;

    private final Path directory;
    private final FeedSource source;
    private final int count;
    private final Random random;
    private final Output out;
    private final Style style;

    private final List<byte[]> sampleKeys = new ArrayList<>();
    private final List<String> cuts = new ArrayList<>();
    private long written;

    /**
     * Creates a demo.
     *
     * @param directory an empty directory for the store
     * @param count the number of trades to write before the reads and the kills
     * @param seed determines what is read and when a writer is killed
     */
    public Demo(Path directory, FeedSource source, int count, long seed, Output out, Style style) {
        this.directory = directory;
        this.source = source;
        this.count = count;
        this.out = out;
        this.style = style;
        random = new Random(seed);
    }

    /** Runs the demo and returns whether all checks passed. */
    public boolean run() throws IOException {
        try (var copy = new FollowingCopy()) {
            return run(copy);
        }
    }

    private boolean run(FollowingCopy copy) throws IOException {
        try (LogKV db = open()) {
            Feed feed = source.begin();
            write(db, feed);
            read(db, feed.symbols());
            new Accounts(db).open();
            copy.follow(db);
        }
        boolean isGood = kill(copy);
        try (LogKV db = open()) {
            isGood &= compare(copy, db);
            sizes(db.stats());
        }
        line("");
        line(
                isGood
                        ? style.good("Every acknowledged write survived, and none is corrupt.")
                        : style.bad("Acknowledged writes are missing or corrupt; see above."));
        out.flush();
        return isGood;
    }

    private LogKV open() {
        return LogKV.open(directory, Options.builder().eventListener(this::note).build());
    }

    private void note(Event event) {
        if (event instanceof Event.TailCut cut) {
            cuts.add("torn tail truncated at " + Humanize.count(cut.offset()));
        }
    }

    private void write(LogKV db, Feed feed) {
        section("Write: each trade and the latest price of its symbol, in one atomic batch");
        var market = new MarketStore(db);
        int syncedCount = Math.min(SYNCED_WRITES_MAX, Math.ceilDiv(count, SYNCED_SHARE));
        var buffered = new Latencies(count - syncedCount);
        for (int i = syncedCount; i < count; i++) {
            Trade trade = feed.next();
            buffered.measure(() -> market.add(trade, Durability.BUFFERED));
            remember(trade);
        }
        var synced = new Latencies(syncedCount);
        for (int i = 0; i < syncedCount; i++) {
            Trade trade = feed.next();
            synced.measure(() -> market.add(trade, Durability.SYNC));
            remember(trade);
        }
        var table = latencyTable();
        addRow(table, "survives a killed process", buffered);
        addRow(table, "survives a power loss", synced);
        print(table);
    }

    private void remember(Trade trade) {
        written++;
        if (sampleKeys.size() < SAMPLE_KEYS) {
            sampleKeys.add(trade.key());
        } else if (random.nextLong(written) < SAMPLE_KEYS) { // reservoir sampling
            sampleKeys.set(random.nextInt(SAMPLE_KEYS), trade.key());
        }
    }

    private void read(LogKV db, List<String> symbols) {
        section("Read");
        var market = new MarketStore(db);
        long started = System.nanoTime();
        market.lastTrades(symbols.getFirst(), SCANNED_TRADES);
        long firstScan = System.nanoTime() - started;

        int reads = Math.min(READS_MAX, count);
        var trades = new Latencies(reads);
        var prices = new Latencies(reads);
        for (int i = 0; i < reads; i++) {
            byte[] key = sampleKeys.get(random.nextInt(sampleKeys.size()));
            String symbol = symbols.get(random.nextInt(symbols.size()));
            trades.measure(() -> market.tradeValue(key));
            prices.measure(() -> market.price(symbol));
        }
        int scanCount = Math.ceilDiv(reads, READS_FOR_A_SCAN);
        Latencies coldScans = scan(market, symbols, scanCount);
        // Until the JIT compiler has optimized the scans, they are slow, and share the cores with
        // it. So run many unreported scans before the second measurement.
        int warmUp = 2 * reads;
        var _ = scan(market, symbols, warmUp);
        Latencies scans = scan(market, symbols, scanCount);
        started = System.nanoTime();
        long walked = market.countTrades();
        long walk = System.nanoTime() - started;

        var table = latencyTable();
        addRow(table, "a trade by its key", trades);
        addRow(table, "the latest price", prices);
        addRow(table, "the last " + SCANNED_TRADES + " trades, backwards", coldScans);
        addRow(table, "the same, once compiled", scans);
        table.row("all trades in order", Humanize.count(walked), Humanize.rate(walked, walk));
        print(table);
        line(
                "  The first scan took "
                        + Humanize.time(firstScan)
                        + ", because it sorts the recent writes.");
        line(
                "  The JVM is cold, except in the row that follows "
                        + Humanize.count(warmUp)
                        + " more scans.");
        showMarket(market, symbols);
    }

    private Latencies scan(MarketStore market, List<String> symbols, int scanCount) {
        var scans = new Latencies(scanCount);
        for (int i = 0; i < scanCount; i++) {
            String symbol = symbols.get(random.nextInt(symbols.size()));
            scans.measure(() -> market.lastTrades(symbol, SCANNED_TRADES));
        }
        return scans;
    }

    private void showMarket(MarketStore market, List<String> symbols) {
        section("The market now");
        var prices = Table.aligningLeft(1).header("symbol", "latest price");
        symbols.forEach(symbol -> prices.row(symbol, String.valueOf(market.price(symbol))));
        print(prices);
        line("");
        var last = Table.aligningLeft(1).header("last trades of " + symbols.getFirst(), "", "", "");
        market.lastTrades(symbols.getFirst(), SHOWN_TRADES)
                .forEach(trade -> last.row(cells(trade)));
        print(last);
    }

    private static String[] cells(MarketStore.Stored trade) {
        var cells = new ArrayList<String>();
        cells.add(trade.key());
        cells.addAll(List.of(trade.value().split(",")));
        return cells.toArray(String[]::new);
    }

    /**
     * Kills writer processes, and after each kill checks every trade since the start and the total
     * of the accounts.
     */
    private boolean kill(FollowingCopy copy) throws IOException {
        section("kill -9: another process is killed while it writes");
        var table =
                Table.aligningLeft(1)
                        .header(
                                "kill",
                                "acknowledged",
                                "found",
                                "lost",
                                "corrupt",
                                "reopened in",
                                "");
        boolean isGood = true;
        var accounts = new Accounts.Balance(Accounts.SUM, 0);
        for (int kill = 1; kill <= KILLS; kill++) {
            int share = Math.max(KILLED_TRADES_MIN, count / KILLED_SHARE);
            long target = share + random.nextLong(share);
            long acknowledged = WriterProcess.start(directory, source, written).killAfter(target);
            cuts.clear();
            long started = System.nanoTime();
            try (LogKV db = open()) {
                long recovery = System.nanoTime() - started;
                Verdict verdict = Verdict.of(db, source.begin(), written + acknowledged);
                accounts = new Accounts(db).total();
                copy.follow(db);
                isGood &= verdict.isGood() && accounts.money() == Accounts.SUM;
                table.row(
                        Integer.toString(kill),
                        Humanize.count(acknowledged),
                        Humanize.count(verdict.found() - written),
                        Humanize.count(verdict.missing()),
                        Humanize.count(verdict.damaged() + verdict.wrongPrices()),
                        Humanize.time(recovery),
                        verdict.isGood() ? String.join("", cuts) : verdict.toString());
                written = verdict.found();
            }
        }
        print(table);
        line("  More may be found than acknowledged: a write is stored before it is acknowledged.");
        line(
                "  After each kill, all trades since the start were compared with the feed: "
                        + Humanize.count(written)
                        + " after the last.");
        line(
                "  %s transactions of %s threads moved money between accounts."
                                .formatted(
                                        Humanize.count(accounts.transfers() / 2), FeedWriter.MOVERS)
                        + " The sum was %s and is %s."
                                .formatted(
                                        Humanize.count(Accounts.SUM),
                                        Humanize.count(accounts.money())));
        return isGood;
    }

    private boolean compare(FollowingCopy copy, LogKV db) {
        section("Change feed: an in-memory replica built only from the feed");
        long entries = copy.entriesIfEqual(db);
        line(
                entries < 0
                        ? style.bad("  The replica differs from the store.")
                        : "  After %s batches, the replica has the same %s entries as the store."
                                .formatted(
                                        Humanize.count(copy.batches()), Humanize.count(entries)));
        return entries >= 0;
    }

    private void sizes(Stats stats) {
        section("Sizes");
        print(
                Table.aligningLeft(1)
                        .row("operations in the log", Humanize.count(stats.entries()))
                        .row("records in the log", Humanize.bytes(stats.logBytes()))
                        .row("files on disk", Humanize.bytes(stats.diskBytes()))
                        .row("memtables", Humanize.bytes(stats.indexBytes())));
    }

    private static Table latencyTable() {
        return Table.aligningLeft(1).header("", "count", "rate", "p50", "p99", "p99.9", "max");
    }

    private static void addRow(Table table, String name, Latencies latencies) {
        table.row(
                name,
                Humanize.count(latencies.count()),
                Humanize.rate(latencies.count(), latencies.totalNanos()),
                Humanize.time(latencies.perThousand(500)),
                Humanize.time(latencies.perThousand(990)),
                Humanize.time(latencies.perThousand(999)),
                Humanize.time(latencies.perThousand(1000)));
    }

    private void section(String title) {
        line("");
        line(style.bold(title));
        out.flush();
    }

    private void print(Table table) {
        table.render(style).forEach(this::line);
        out.flush();
    }

    private void line(String text) {
        out.line(text);
    }
}
