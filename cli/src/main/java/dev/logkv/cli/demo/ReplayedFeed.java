package dev.logkv.cli.demo;

import java.util.List;

/**
 * Repeats a list of trades endlessly, shifting times and IDs on each lap so that no key repeats.
 */
final class ReplayedFeed implements Feed {

    private final List<Trade> trades;
    private final long lapMillis;
    private final long lapIds;
    private int index;
    private long lap;

    /** Creates a feed from a non-empty list of trades with distinct IDs. */
    ReplayedFeed(List<Trade> trades) {
        this.trades = trades;
        var times = trades.stream().mapToLong(Trade::timestampMillis).summaryStatistics();
        var ids = trades.stream().mapToLong(Trade::id).summaryStatistics();
        lapMillis = times.getMax() - times.getMin() + 1;
        lapIds = ids.getMax() - ids.getMin() + 1;
    }

    @Override
    public Trade next() {
        if (index == trades.size()) {
            index = 0;
            lap++;
        }
        Trade trade = trades.get(index++);
        return lap == 0
                ? trade
                : new Trade(
                        trade.timestampMillis() + lap * lapMillis,
                        trade.symbol(),
                        trade.id() + lap * lapIds,
                        trade.side(),
                        trade.price(),
                        trade.amount());
    }

    @Override
    public List<String> symbols() {
        return trades.stream().map(Trade::symbol).distinct().sorted().toList();
    }
}
