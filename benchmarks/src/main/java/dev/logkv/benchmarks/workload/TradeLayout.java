package dev.logkv.benchmarks.workload;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** The ways in which the compressible data sets store trades. Every entry has a trade's key. */
enum TradeLayout implements DataSet {
    /** A trade as JSON, of about 120 bytes. */
    TRADES(1, 80),

    /** Keys without values. */
    INDEX(0, 80),

    /** Documents of about 4 KB, which have about the same total size as the single trades. */
    DOCUMENTS(32, 3);

    private static final int SHARES = 80;

    private final int tradesPerValue;
    private final int shares;

    TradeLayout(int tradesPerValue, int shares) {
        this.tradesPerValue = tradesPerValue;
        this.shares = shares;
    }

    @Override
    public List<Row> rows(Plan plan) {
        String file = plan.standalone().trades();
        Trades trades = file.isEmpty() ? Trades.generate(plan.seed()) : Trades.read(Path.of(file));
        return rows(trades, plan.entries());
    }

    /** Returns the entries in the order of insertion: 30,000 documents for a size of 800,000. */
    List<Row> rows(Trades trades, int size) {
        int count = (int) Math.ceilDiv((long) size * shares, SHARES);
        var rows = new ArrayList<Row>(count);
        Iterator<String> values =
                IntStream.iterate(0, market -> market + 1)
                        .boxed()
                        .flatMap(market -> trades.market(market).stream())
                        .map(Trades.Trade::json)
                        .iterator();
        for (int market = 0; rows.size() < count; market++) {
            for (Trades.Trade trade :
                    trades.market(market).stream().limit(count - rows.size()).toList()) {
                var value = new StringBuilder();
                for (int i = 0; i < tradesPerValue; i++) {
                    value.append(values.next());
                }
                rows.add(new Row(trade.key(market), value.toString()));
            }
        }
        return rows;
    }
}
