package dev.logkv.cli.transcript;

/** Cells for a column, by its name: usual ones, and the forms of databases and spreadsheets. */
final class RandomCells {

    private static final String NUMBERS =
            "25.000~1.125~1,125~24.90~24,90~1.234,50~1,234.50~25 000~20.0~1.23457E+11~-3~0.415~Inf~=\"1.125\"";
    private static final String TIMES =
            "2026-01-05 10:00~2026-10-25 02:30~2026-12-01 9:15+0530~2026-12-01 10:15:30 UTC~2026-03-01~1767225601~1767225601000~1767225601000000~1501202312~86400~20260301~1700000000,5~05.01.2026 10:00~05.01.2026 10:00 CST~05.07.2026 10:00 CET~05.07.2026 10:00 EDT~03/15/85~2026-13-01~2026-03-01T14:30:00+01:00[Europe/Paris]";
    private static final String TEXTS =
            "a/b~ x ~a,b~a;b~5\" pipe~\"q\"~two\nlines~C:\\\\temp~a\\nb~007~=\"007\"~=1+1~J\u00f6rg~Mu\u00f1oz~\u20ac~6b~{\"a\":1}";
    private static final String MISSING = "~~ ~\\N~NULL~NA~x";

    private RandomCells() {}

    /** Returns a cell that the column's type accepts without options. */
    static String usual(String column, Dice dice) {
        return switch (column) {
            case "id", "_key", "key", "order", "product", "_key_order", "_key_product", "_key_id" ->
                    "" + dice.below(12);
            case "stock", "count", "staff", "value", "_value", "visits" -> "" + dice.below(900);
            case "price", "rate" -> dice.pick("24.90~0.5~7~1.125~1.1250");
            case "at", "_key_at", "_key_time", "offset", "_expiry", "expiry" ->
                    "299" + dice.below(3) + "-03-01T14:30:00Z";
            case "local" -> "2026-12-01 10:15:30";
            case "day" -> "2026-03-0" + (1 + dice.below(3));
            case "time" -> dice.pick("9:05:00~10:15");
            case "span" -> dice.pick("2 days 01:30:00~PT1S");
            case "paid" -> dice.pick("t~0~TRUE~no");
            case "weekday" -> dice.pick("monday~FRIDAY");
            case "merge" -> dice.pick("true~false");
            case "blob" -> dice.pick("\\x00ff~0x6b~76");
            case "key_hex", "value_hex", "keyHex" -> dice.pick("00ff~6b~8000000000000001");
            case "rates", "ids" -> dice.pick("[1, 2]~[]");
            case "tags" -> dice.pick("[\"x\"]~[]");
            default -> dice.pick("Ada~Bo~tea~New York");
        };
    }

    /** Returns a cell that is missing, needs an option, or is malformed. */
    static String unusual(String column, Dice dice) {
        String usual = usual(column, dice);
        if (dice.oneIn(3)) {
            return dice.pick(MISSING);
        }
        if (usual.matches("\\d{4}-.*")) {
            return dice.pick(TIMES);
        }
        return dice.pick(usual.matches("[\\d.]+") ? NUMBERS : TEXTS);
    }
}
