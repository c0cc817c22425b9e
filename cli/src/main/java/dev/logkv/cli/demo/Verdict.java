package dev.logkv.cli.demo;

import dev.logkv.LogKV;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The result of comparing a store after a crash with the feed that was written to it.
 *
 * @param found the length of the prefix of the feed that is present
 * @param missing acknowledged trades that are absent
 * @param damaged trades with a wrong value
 * @param afterGap trades that are present although an earlier one is not
 * @param wrongPrices symbols whose latest price is not that of their last trade
 */
record Verdict(long found, long missing, long damaged, long afterGap, long wrongPrices) {

    /** The search for stored trades ends after this many consecutive absent trades. */
    private static final int LOOK_AHEAD = 10_000;

    /**
     * Compares a store with the feed by looking up every trade.
     *
     * @param feed positioned at its first trade
     * @param acknowledged the number of acknowledged trades
     */
    static Verdict of(LogKV db, Feed feed, long acknowledged) {
        var market = new MarketStore(db);
        Map<String, Trade> last = new HashMap<>();
        long found = 0;
        long missing = 0;
        long damaged = 0;
        long afterGap = 0;
        boolean isGap = false;
        long absentInARow = 0;
        for (long number = 0; number < acknowledged || absentInARow < LOOK_AHEAD; number++) {
            Trade trade = feed.next();
            byte[] value = market.tradeValue(trade.key());
            if (value == null) {
                missing += number < acknowledged ? 1 : 0;
                isGap = true;
                absentInARow++;
                continue;
            }
            absentInARow = 0;
            damaged += Arrays.equals(value, trade.value()) ? 0 : 1;
            found += isGap ? 0 : 1;
            afterGap += isGap ? 1 : 0;
            last.put(trade.symbol(), trade);
        }
        long wrongPrices =
                last.values().stream()
                        .filter(trade ->
                                !trade.price().toPlainString().equals(market.price(trade.symbol())))
                        .count();
        return new Verdict(found, missing, damaged, afterGap, wrongPrices);
    }

    /**
     * Returns whether the store holds exactly a prefix of the feed, with every acknowledged trade.
     */
    boolean isGood() {
        return missing == 0 && damaged == 0 && afterGap == 0 && wrongPrices == 0;
    }
}
