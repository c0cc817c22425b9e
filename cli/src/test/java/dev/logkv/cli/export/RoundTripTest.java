package dev.logkv.cli.export;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.cli.plan.Conversion;
import dev.logkv.cli.plan.Readers;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Columns;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exported records import as the same bytes. */
@Tag("text")
class RoundTripTest {

    private static final List<String> TRICKY =
            List.of(
                    "",
                    " ",
                    "a",
                    ",",
                    "\"",
                    "\"\"",
                    "\n",
                    "\r",
                    "\r\n",
                    "\\",
                    "#x",
                    "\t",
                    "\0",
                    "\u00fc",
                    "\u20ac",
                    "\ud83d\ude00",
                    "\ufeff",
                    "{}",
                    "{\"a\":\"b\"}",
                    "/",
                    "a/b",
                    "key",
                    "value",
                    "\u2028",
                    "\u007f");

    private final Map<String, String> records = new LinkedHashMap<>();

    @Test
    void text_comesBack() throws Exception {
        for (String key : TRICKY) {
            for (String value : TRICKY) {
                add(key + "|" + value, value);
            }
        }
        add("", "");

        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);
        assertThat(throughJsonl()).isEqualTo(records);
    }

    /** Readers of tables leave out such blanks, and columns without a name at the end. */
    @ParameterizedTest
    @ValueSource(strings = {" name", "name ", "\u2003name", ""})
    void tableWithANameThatReadersChange_comesBackAsText(String last) throws Exception {
        add("1", Columns.encode(List.of("id", last), List.of("1", "a")));
        add("2", Columns.encode(List.of("id", last), List.of("2", "")));

        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);
    }

    @Test
    void table_comesBack_withTheKeyThatWasFound() throws Exception {
        List<String> names = List.of("time", "symbol", "id", "side", "note");
        int id = 0;
        for (String note : TRICKY) {
            add("x/17/" + id, Columns.encode(names, List.of("17", "x", "" + id, "buy", note)));
            id++;
        }

        assertThat(shape()).isEqualTo(new CsvShape.Table(names, List.of("symbol", "time", "id")));
        assertThat(throughCsv()).isEqualTo(records);
        assertThat(throughJsonl()).isEqualTo(records);
    }

    @Test
    void tableWhoseKeyIsAmbiguousAtFirst_isDecidedByLaterLines() throws Exception {
        List<String> names = List.of("a", "b", "c");
        add("1", Columns.encode(names, List.of("1", "1", "1")));
        add("2", Columns.encode(names, List.of("0", "2", "2")));
        add("4", Columns.encode(names, List.of("0", "3", "4")));

        assertThat(shape()).isEqualTo(new CsvShape.Table(names, List.of("c")));
        assertThat(throughCsv()).isEqualTo(records);
    }

    @Test
    void linesThatLackColumns_areOneTable_withAllColumns() throws Exception {
        add("1", Columns.encode(List.of("id", "b"), List.of("1", "")));
        add("2", Columns.encode(List.of("id", "b", "new"), List.of("2", "x", "")));
        add("3", Columns.encode(List.of("id"), List.of("3")));
        add("4", Columns.encode(List.of("id", "a", "b"), List.of("4", "y", "")));

        assertThat(shape())
                .isEqualTo(new CsvShape.Table(List.of("id", "a", "b", "new"), List.of("id")));
        assertThat(csv(','))
                .isEqualTo("id,a,b,new\n1,\\N,,\\N\n2,\\N,x,\n3,\\N,\\N,\\N\n4,y,,\\N\n");
        assertThat(throughCsv()).isEqualTo(records);
    }

    @Test
    void textThatStandsForNoColumn_isKept_butNotInATable() throws Exception {
        add("1", "{\"a\":\"1\",\"b\":\"\\\\N\"}");

        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);
    }

    @Test
    void absence_canBeLeftEmpty_andDiffersFromEmptyText() throws Exception {
        add("1", Columns.encode(List.of("id", "b"), List.of("1", "")));
        add("2", Columns.encode(List.of("id"), List.of("2")));
        var file = new ByteArrayOutputStream();

        write(
                new CsvRecordWriter(
                        file, shape(), new CsvRecordWriter.Dialect(',', "", false, false)));

        assertThat(file.toString(StandardCharsets.UTF_8)).isEqualTo("id,b\n1,\"\"\n2,\n");
    }

    @Test
    void linesWithoutACommonKey_orOfOneColumn_orOfTwoTables_areNoTable() throws Exception {
        List<String> names = List.of("a", "b");
        add("elsewhere", Columns.encode(names, List.of("1", "2")));
        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);

        records.clear();
        add("", Columns.encode(List.of("a"), List.of("")));
        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);

        records.clear();
        add("1", Columns.encode(names, List.of("1", "2")));
        add("2", Columns.encode(List.of("b", "a"), List.of("1", "2")));
        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);
    }

    @Test
    void keyColumnThatNoOptionCanName_isNoKeyColumn() throws Exception {
        for (String name : List.of("", "a,b", "a\"b")) {
            records.clear();
            add("1", Columns.encode(List.of(name, "other"), List.of("1", "2")));

            assertThat(shape()).isEqualTo(new CsvShape.Text());
            assertThat(throughCsv()).isEqualTo(records);
        }
    }

    /** An import takes the blanks around a value out of the key. */
    @ParameterizedTest
    @ValueSource(strings = {"b ", " b", "b\t", "b\u2003"})
    void keyWithBlanksAroundIt_comesBack(String key) throws Exception {
        List<String> names = List.of("id", "note");
        add("a", Columns.encode(names, List.of("a", "1")));
        add(key, Columns.encode(names, List.of(key, "2")));

        assertThat(throughCsv()).isEqualTo(records);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":1,\"b\":\"2\"}", // a number would come back as a string
                "{\"a\": \"1\",\"b\":\"2\"}", // a space more
                "{\"a\":\"1\",\"b\":\"\\u0032\"}", // written in another way
                "{\"a\":\"1\",\"b\":\"2\",\"a\":\"1\"}",
                "{\"a\":\"1\",\"b\":\"2\"} ",
                "{\"a\":\"1\",\"b\":\"\\ud800\"}",
                "{\"a\":\"1\",\"b\":null}",
                "{\"a\":\"1\"",
                "{}",
                "[]"
            })
    void jsonThatATableWouldChange_isNoTable(String value) throws Exception {
        add("1", value);

        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEqualTo(records);
        assertThat(throughJsonl()).isEqualTo(records);
    }

    @Test
    void randomText_comesBack() throws Exception {
        long seed = Effort.seed(42);
        var random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            add(trickyText(random), trickyText(random));
        }

        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).as("seed %d", seed).isEqualTo(records);
    }

    private static String trickyText(Random random) {
        return random.ints(random.nextInt(6), 0, TRICKY.size())
                .mapToObj(TRICKY::get)
                .collect(Collectors.joining());
    }

    @Test
    void bytes_comeBack() throws Exception {
        long seed = Effort.seed(42);
        var random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            byte[] key = new byte[random.nextInt(20)];
            byte[] value = new byte[random.nextInt(200)];
            random.nextBytes(key);
            random.nextBytes(value);
            add(key, value);
        }
        add("text", "text");

        assertThat(shape()).isEqualTo(new CsvShape.Hex());
        assertThat(throughCsv()).as("seed %d", seed).isEqualTo(records);
        assertThat(throughJsonl()).as("seed %d", seed).isEqualTo(records);
    }

    @Test
    void nothing_comesBackAsNothing() throws Exception {
        assertThat(shape()).isEqualTo(new CsvShape.Text());
        assertThat(throughCsv()).isEmpty();
        assertThat(throughJsonl()).isEmpty();
    }

    @Test
    void tableOfEqualValues_isNotSearchedForEver() throws Exception {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            names.add("c" + i);
        }
        add("/".repeat(60), Columns.encode(names, Collections.nCopies(40, "")));

        assertThat(shape()).isEqualTo(new CsvShape.Text());
    }

    private void add(String key, String value) {
        add(key, value.getBytes(StandardCharsets.UTF_8));
    }

    private void add(String key, byte[] value) {
        add(key.getBytes(StandardCharsets.UTF_8), value);
    }

    private void add(byte[] key, byte[] value) {
        records.put(HexFormat.of().formatHex(key), HexFormat.of().formatHex(value));
    }

    private CsvShape shape() {
        var finder = new CsvShapeFinder(BucketText.RAW);
        for (Map.Entry<String, String> entry : records.entrySet()) {
            if (!finder.observe(bytes(entry.getKey()), bytes(entry.getValue()))) {
                break;
            }
        }
        return finder.shape();
    }

    /** Goes through commas and through tabs, which must agree. */
    private Map<String, String> throughCsv() throws Exception {
        Map<String, String> read = through(',');
        assertThat(through('\t')).as("with tabs").isEqualTo(read);
        return read;
    }

    private Map<String, String> through(char separator) throws Exception {
        List<String> key = shape() instanceof CsvShape.Table table ? table.key() : List.of();
        byte[] file = csv(separator).getBytes(StandardCharsets.UTF_8);
        Conversion reader = Readers.csv(file, key);
        Map<String, String> read = read(reader);
        assertThat(reader.warnings()).isEmpty();
        return read;
    }

    private String csv(char separator) throws Exception {
        var file = new ByteArrayOutputStream();
        var dialect = new CsvRecordWriter.Dialect(separator, null, false, false);
        write(new CsvRecordWriter(file, shape(), dialect));
        return file.toString(StandardCharsets.UTF_8);
    }

    private Map<String, String> throughJsonl() throws Exception {
        var file = new ByteArrayOutputStream();
        try (var writer = new JsonLineWriter(file)) {
            for (Map.Entry<String, String> entry : records.entrySet()) {
                writer.pair(bytes(entry.getKey()), bytes(entry.getValue()), null, false);
            }
        }
        return read(Readers.jsonl(file.toByteArray(), List.of()));
    }

    private void write(CsvRecordWriter writer) throws Exception {
        try (writer) {
            for (Map.Entry<String, String> entry : records.entrySet()) {
                writer.write(bytes(entry.getKey()), bytes(entry.getValue()));
            }
        }
    }

    private static Map<String, String> read(Conversion reader) throws Exception {
        var read = new LinkedHashMap<String, String>();
        for (var entry = reader.next(); entry != null; entry = reader.next()) {
            read.put(
                    HexFormat.of().formatHex(entry.key()), HexFormat.of().formatHex(entry.value()));
        }
        return read;
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }
}
