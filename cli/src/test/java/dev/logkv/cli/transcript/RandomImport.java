package dev.logkv.cli.transcript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Generates a case: a plain or typed bucket, imports with random files and options, an export. */
final class RandomImport {

    /**
     * A bucket and a table that fits it.
     *
     * @param codecs the names of the key's and the value's {@link Codecs}, or empty
     * @param keyOptions the alternatives, which {@code ~} separates
     */
    private record Schema(String codecs, String keyOptions, String keyColumns, String columns) {}

    private static final String BY_ID = "--key id~--key id~--key ID~--number-key id";
    private static final String ROW = "stock,price,rate,staff,day,at,note,rates";
    private static final String CELLS =
            "paid,count,rate,at,offset,local,day,time,span,blob,weekday,ids";

    private static final List<Schema> SCHEMAS =
            List.of(
                    new Schema(
                            "", BY_ID + "~--key 1 --no-header~--key nope", "id", "name,price,at"),
                    new Schema(
                            "",
                            "--key name,id~--key name --time-key at~--number-key price",
                            "name,id,at,price",
                            "note,"),
                    new Schema("", "", "key,value", ""),
                    new Schema("", "", "key_hex,value_hex", ""),
                    new Schema("", "", "keyHex,value", ""),
                    new Schema("long long", "~--json", "key,value", ""),
                    new Schema("decimal string", "~--raw", "key,value", ""),
                    new Schema("bytes bytes", "~--json", "key,value", ""),
                    new Schema("long Note", "", "key,value_hex", ""),
                    new Schema("long User", "~--json", "key,value", "expiry,merge,op"),
                    new Schema("long Row", BY_ID, "id", ROW),
                    new Schema("decimal Row", BY_ID, "id,price", "stock,rate"),
                    new Schema("long Row", "~--key _key", "_key", ROW + ",_expiry"),
                    new Schema("long Cells", BY_ID, "id", CELLS),
                    new Schema(
                            "string User",
                            BY_ID + "~--key id,name",
                            "id,name",
                            "HOME_CITY,_expiry"),
                    new Schema("string Item", "", "_key", "code,price,stock,tags,_expiry"),
                    new Schema("long positional-Item", BY_ID, "id", "code,price,stock,tags"),
                    new Schema("string string", BY_ID, "id", "name,_value"),
                    new Schema("bytes string", "", "_key,_value", ""),
                    new Schema("long map", BY_ID, "id", "stock,count"),
                    new Schema("instant Note", "--key at~--time-key at", "at", "text"),
                    new Schema(
                            "Visit long",
                            "--key user,at~--key at,user~--key user",
                            "user,at,count",
                            ""),
                    new Schema(
                            "Line Note",
                            "~--key _key_order,_key_product",
                            "_key_order,_key_product",
                            "text"),
                    new Schema(
                            "TradeKey Trade",
                            "--key symbol,at,id~--key symbol --time-key at",
                            "symbol,at,id",
                            "price,venue"));

    private static final String ANY_OPTIONS =
            "--skip-bad~--skip-bad~--skip-bad~--dry-run~--dry-run --bulk~--bulk~--bulk~--ack~-q~--keep-ttl~--no-merge~--on-duplicate first~--on-duplicate refuse~--on-duplicate number~--on-duplicate ordered~--on-duplicate replace";
    private static final String CELL_OPTIONS =
            "--decimal comma~--decimal point~--zone Europe/Berlin~--zone America/Chicago~--null NA~--null NULL~--empty-text~--ignore-columns price~--ignore-columns expiry~--time-format seconds~--time-format 'dd.MM.yyyy HH:mm'~--time-format 'dd.MM.yyyy HH:mm z'~--time-format MM/dd/yy~--time-format MM/dd/yy --century-start 1930";
    private static final String RARE_OPTIONS =
            "--short-rows~--short-rows~--quotes~--no-quotes~--separator ;~--skip-lines 1~--no-header~--encoding windows-1252~--format tsv~--format json~--format jsonl~--format ldb-scan~--raw~--json~--key-separator ::~--key-separator ''~--key-as-listed~--century-start 1930~--ldb-ttl none~--time-key id";
    private static final String EXPORTS =
            "~~--format jsonl~--format tsv~--values~--values --format csv~--table~--table --spreadsheet~--json~--json --values~--spreadsheet~--hex~--hex --format jsonl~--absent ''";

    private final Dice dice;
    private final RandomFile files;
    private final List<Step> steps = new ArrayList<>();

    private RandomImport(Random random) {
        dice = new Dice(random);
        files = new RandomFile(dice);
    }

    static Transcript of(long seed) throws IOException {
        // The first numbers of neighboring seeds are similar.
        var generator = new RandomImport(new Random(new Random(seed).nextLong()));
        generator.addImports();
        return new Transcript("-Dlogkv.seed=" + seed, generator.steps);
    }

    /** Returns an import of a file with the columns of {@code trades.csv}, in a random dialect. */
    static Transcript ofTrades(Path file, Random random) throws IOException {
        var generator = new RandomImport(random);
        generator.addTrades(Files.readAllLines(file));
        return new Transcript(file.toString(), generator.steps);
    }

    private void addTrades(List<String> lines) throws IOException {
        boolean hasCommas = dice.oneIn(3);
        List<List<String>> rows =
                lines.stream()
                        .map(line -> line.replace(',', '\t').replace('.', hasCommas ? ',' : '.'))
                        .map(line -> List.of(line.split("\t")))
                        .toList();
        String key = "--key symbol,timestamp_ms,trade_id";
        if (dice.oneIn(2)) {
            steps.add(new Step.Open("b", "TradeKey", "Trade"));
            key += " --ignore-columns side,amount" + (hasCommas ? " --decimal comma" : "");
        } else if (dice.oneIn(2)) {
            key = "--key symbol --time-key timestamp_ms --number-key trade_id";
        }
        String text = dice.oneIn(4) ? files.json(rows) : files.table(rows);
        steps.add(new Step.Write("trades.csv", files.saved(text)));
        run("import db trades.csv -b b " + key + option(ANY_OPTIONS, 2), "");
    }

    private void addImports() throws IOException {
        Schema schema = dice.pick(SCHEMAS);
        String bucket = schema.codecs().isEmpty() && dice.oneIn(2) ? "" : " -b b";
        if (!schema.codecs().isEmpty() && !dice.oneIn(20)) {
            String[] codecs = schema.codecs().split(" ");
            steps.add(new Step.Open("b", codecs[0], codecs[1]));
        }
        for (int imports = dice.below(3); imports >= 0; imports--) {
            if (dice.oneIn(8)) {
                addDump(bucket);
            } else {
                addRows(schema, bucket);
            }
        }
        run("export db" + bucket + " " + dice.pick(EXPORTS), "");
    }

    private void addDump(String bucket) throws IOException {
        int entries = dice.below(6);
        String command = "import db -" + bucket + option(ANY_OPTIONS, 2) + option(RARE_OPTIONS, 10);
        switch (dice.below(5)) {
            case 0 ->
                    run(
                            command + " --format elixir-log",
                            files.corrupted(files.elixirLog(entries)));
            case 1, 2 -> run(command, files.corrupted(files.saved(files.mdb(entries))));
            default ->
                    run(
                            command + option("--ldb-ttl none~--ldb-ttl 24000d~--ldb-ttl 1d", 3),
                            files.corrupted(files.saved(files.ldb(entries))));
        }
    }

    private void addRows(Schema schema, String bucket) throws IOException {
        String options =
                bucket
                        + option(schema.keyOptions(), 1)
                        + option(ANY_OPTIONS, 2)
                        + option("--skip-bad", 4)
                        + option(CELL_OPTIONS, schema.codecs().isEmpty() ? 8 : 3)
                        + option(RARE_OPTIONS, 6);
        if (dice.oneIn(3)) {
            run("import db -" + options, file(schema));
            return;
        }
        var names = new ArrayList<String>();
        do {
            names.add("in" + names.size() + dice.pick(".csv~.csv~.csv~.txt~.txt~.txt~.jsonl"));
            steps.add(new Step.Write(names.getLast(), file(schema)));
        } while (dice.oneIn(6));
        run("import db " + String.join(" ", names) + options, "");
    }

    private String file(Schema schema) throws IOException {
        var columns = new ArrayList<>(List.of(schema.keyColumns().split(",")));
        if (!schema.columns().isEmpty()) {
            List.of(schema.columns().split(",", -1)).stream()
                    .filter(_ -> !dice.oneIn(3))
                    .forEach(columns::add);
        }
        if (dice.oneIn(20)) {
            columns.add(dice.pick("surplus~~id"));
        }
        if (dice.oneIn(8)) {
            Collections.shuffle(columns, dice.random());
        }
        var rows = new ArrayList<List<String>>(List.of(columns));
        int count = dice.oneIn(60) ? 1_000 + dice.below(1_500) : dice.below(8);
        int cellsPerUnusual = dice.pick(List.of(3, 8, 20, 2_000));
        for (int i = 0; i < count; i++) {
            rows.add(columns.stream().map(column -> cell(column, cellsPerUnusual)).toList());
        }
        return files.corrupted(files.saved(dice.oneIn(3) ? files.json(rows) : files.table(rows)));
    }

    private String cell(String column, int cellsPerUnusual) {
        return dice.oneIn(cellsPerUnusual)
                ? RandomCells.unusual(column, dice)
                : RandomCells.usual(column, dice);
    }

    /** Returns one of some options in one of {@code n} calls, and otherwise nothing. */
    private String option(String choices, int n) {
        return dice.oneIn(n) ? " " + dice.pick(choices) : "";
    }

    private void run(String command, String input) {
        steps.add(new Step.Run(Transcript.words(command), input));
    }
}
