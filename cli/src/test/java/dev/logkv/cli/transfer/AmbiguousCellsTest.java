package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.cli.Cli;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Text that programs write for different values: an import reads it right, or names an option. */
@Tag("text")
class AmbiguousCellsTest extends TypedBucketCommands {
    record Row(
            int stock,
            BigDecimal price,
            double rate,
            Integer staff,
            LocalDate day,
            Instant at,
            String note,
            List<Double> rates) {}

    /**
     * Each line has a file, options, and the outcome: the first record, or ! and part of the
     * message of a refusal, or !! if that refusal also stops --skip-bad.
     */
    private static final String FORMS =
"""
id;stock~1;25.000|                             |!!could be 25 or 25000; choose with --decimal
id,stock~1,25.000|                             |!!--decimal
id;stock~1;25.000|--decimal comma              |'stock':25000
id;stock~1;25.000|--decimal point              |'stock':25
id;stock;price~1;25.000;24.90|                 |'stock':25,'price':24.90
id;stock;note~1;25.000;24.90|                  |!!--decimal
id;stock~1;25.00|                              |'stock':25
id;stock~1;1234.000|                           |'stock':1234
id;stock~1;1.234.567|                          |!--decimal comma
id;stock~1;1.234.567|--decimal comma           |'stock':1234567
id;stock~1;25 000|                             |!--decimal point
id;stock~1;25,000|                             |!!--decimal
id;stock~1;25,000|--decimal point              |'stock':25000
id;stock~1;12,34,567|--decimal point           |'stock':1234567
id;stock~1;12.34.567|--decimal comma           |!like 7
id;stock~25.000;1|                             |!!column 'id'
id,price~1,1.125|                              |'price':1.125
id;price~1;1.125|                              |!!--decimal
id\tprice~1\t-1.125|                           |!!--decimal
id;price~1;0.415|                              |'price':0.415
id;price~1;1.125~2;7~3;0.415|                  |'price':1.125
id;price~1;1.125~2;24,90|                      |!!--decimal
id,price~1,1.125~2,'24,90'|                    |!!--decimal
id,price~1,1.125~2,0.5~3,'24,90'|              |!!may have been misread
id;price~1;0.5~2;1.125~3;24,90|                |!!may have been misread
id;stock;price~1;25.000;~2;3;24.90~3;4;24,90|  |!!may have been misread
id,price~25.000,1|--number-key id              |!!--decimal
id;price~1;24,90|                              |!--decimal comma
id;price~1;24,90|--decimal comma               |'price':24.90
id;price~1;1.234,50|--decimal ,                |'price':1234.50
id;price~1;-1\u202f234,5|--decimal comma       |'price':-1234.5
id;price~1;1,234.50|--decimal point            |'price':1234.50
id;price~1;24.90|--decimal comma               |!not a number with a decimal comma
id;price~1;0.415|--decimal comma               |!not a number with a decimal comma
id;price~1;24,90|--decimal point               |!not a number with a decimal point
id;rate~1;1,5E-3|--decimal comma               |'rate':0.0015
id,rate~1,72F|                                 |!like 1234.5
id,rate~1,3d|                                  |!like 1234.5
{'id':1,'stock':25.000}|                       |'stock':25
{'id':1.000,'price':1.125}|--decimal comma     |'price':1.125
{'id':1,'stock':'25.000'}|                     |!!--decimal
{'id':1,'price':'1.125'}|                      |'price':1.125
_key\tprice~1\t1.125|                          |'price':1.125
_key;price;rate~1;1.125;24.90|                 |!!--decimal
_key;price;rate~1;24.90;1,5|--decimal comma    |'price':24.90,'rate':1.5
_key;price~1;1.125|--decimal comma             |!!write it as 1,125 or 1125
_key;price~1;'=''1.125''\'|--decimal comma     |'price':1.125
id,day~1,03/04/2026|                           |!--time-format
id,day~1,03/15/85|--time-format MM/dd/yy       |!!--century-start
id,day~1,3/15/85|--time-format M/d/y           |!!--century-start
id,day~1,3/15/1985|--time-format M/d/y         |'day':'1985-03-15'
id,day~1,03/15/85|--time-format MM/dd/yy --century-start 1930|'day':'1985-03-15'
id,day~1,290315|--time-format uuMMdd --century-start 1930|'day':'2029-03-15'
id,day~1,20260301|                             |!--time-format
id,at~1,1767225601000|                         |'at':'2026-01-01T00:00:01Z'
id,at~1,86400|                                 |!--time-format
id,at~1,1767225601000~2,8640000000|            |!!give the unit
id,at~1,1735689599000~2,1735689601000000|      |'at':'2024-12-31T23:59:59Z'
id,at~1,1501202312~2,1602199923|               |'at':'2017-07-28T00:38:32Z'
id,at~1,1501202312~2,1700000000|               |'at':'2017-07-28T00:38:32Z'
{'id':1,'at':1501202312}~{'id':2,'at':1700000000}||'at':'2017-07-28T00:38:32Z'
id,at~1,2026-01-05 10:00|                      |!!--zone
id,at~1,5.1.2026 10:00 CST|--time-format d.M.yyyy^HH:mm^z|!!--zone
id,at~1,5.1.2026 10:00 CST|--time-format d.M.yyyy^HH:mm^z --zone UTC|!!--zone
id,at~1,5.1.2026 10:00 CST|--time-format d.M.yyyy^HH:mm^z --zone Asia/Shanghai|'at':'2026-01-05T02:00:00Z'
id,at~1,5.1.2026 10:00 CET|--time-format d.M.yyyy^HH:mm^z|'at':'2026-01-05T09:00:00Z'
id,at~1,5.7.2026 10:00 MST|--time-format d.M.yyyy^HH:mm^z|!!--zone
id,at~1,5.7.2026 10:00 MST|--time-format d.M.yyyy^HH:mm^z --zone America/Phoenix|'at':'2026-07-05T17:00:00Z'
id,at~1,5.1.2026 10:00 PST~2,5.1.2026 10:00 CST|--time-format d.M.yyyy^HH:mm^z --zone US/Central --zone US/Pacific|'at':'2026-01-05T18:00:00Z'
id,at~1,5.7.2026 10:00 EDT|--time-format d.M.yyyy^HH:mm^z|'at':'2026-07-05T14:00:00Z'
id,note~1,|                                    |'note':null
id,note,staff~1,,|--empty-text                 |'staff':null,'note':''
'id','note','staff'~1,'NA',NA|--null NA        |'staff':null,'note':'NA'
'id','note','staff'~'1','NA','NA'|--null NA    |'staff':null,'note':'NA'
'id','note'~1,NA|--null NA                     |'note':null
'id','note'~1,'\\N'|--null \\N                 |'note':'\\\\N'
'_key','note','stock'~1,'\\N',2|               |'stock':2
id,rates~1,'{1.5,2}'|                          |!to_json(rates)
""";

    @Test
    void eachForm_hasItsOutcome() {
        create(KeyCodec.ofLong(), named(Row.class));

        assertThat(FORMS.lines()).allSatisfy(line -> check(line.split(" *\\|", -1)));
    }

    private void check(String[] form) {
        String file = form[0] + "~";
        String key = file.contains("_key") ? "" : " --key id";
        String command = ("import - --no-merge" + key + " " + form[1].strip()).strip();
        String outcome = form[2];
        if (outcome.startsWith("!")) {
            assertThat(refused(command, file)).contains(outcome.replaceFirst("!+", ""));
            assertThat(run(command + " --skip-bad", file).exitCode())
                    .isEqualTo(outcome.startsWith("!!") ? 5 : 0);
        } else {
            ok(command, file);
            assertThat(out("get 1 --json")).isEqualTo("{" + outcome + "}~");
        }
    }

    @Test
    void number_thatEqualsTheStoredText_isStillReadByItsMark() {
        create(KeyCodec.ofLong(), named(Row.class));
        ok("import - --key id", "id,price~1,1.125~");
        ok("import - --key id", "id,price~2,1.1250~");

        ok("import -", "_key;price~1;1.125~2;1.125~");
        ok("import - --key id --decimal comma", "id;price~1;1.125~");

        assertThat(out("get 1 --json")).isEqualTo("{'price':1125}~");
        assertThat(out("get 2 --json")).isEqualTo("{'price':1.1250}~");
    }

    @Test
    void countsThatAllLookLikeDates_getAWarning() {
        create(KeyCodec.ofLong(), named(Row.class));

        for (String file : List.of("id,at~1,1501202312~", "{'id':1,'at':1501202312}~")) {
            assertThat(run("import - --key id -q", file).err())
                    .contains("column 'at'", "--time-format ddMMyyyyHH");
        }
    }

    @Test
    void pairs_followTheSameRule() {
        create(KeyCodec.ofLong(), Codec.ofLong());

        assertThat(refused("import -", "key;value~1;25.000~")).contains("--decimal");
        ok("import - --decimal comma", "key;value~1.000;25.000~");
        ok("import - --json --decimal comma", "{'key':2,'value':'26.000'}~");

        assertThat(out("get 1000 --json")).isEqualTo("25000~");
        assertThat(out("get 2 --json")).isEqualTo("26000~");
    }

    @Test
    void keysOfAnUntypedBucket_followTheSameRule() {
        assertThat(refused("import - --number-key n", "n;x~1.125;a~")).contains("--decimal");
        assertThat(refused("import - --time-key d --time-format MM/dd/yy", "d,x~03/15/85,a~"))
                .contains("--century-start");
        assertThat(refused("import - --key n --decimal comma", "n;x~1;a~"))
                .contains("stored as text");

        ok("import - --number-key n --decimal comma", "n;x~1.125,5;a~");

        assertThat(out("scan")).isEqualTo("00000000000000001125.5\t{'n':'1.125,5','x':'a'}~");
    }

    @Test
    void readingAhead_keepsTheRowsAndTheirLines_andHasALimit() {
        create(KeyCodec.ofLong(), named(Row.class));

        Cli.Result result =
                ok(
                        "import - --key id --skip-bad",
                        "id;price;note~1;1.125;''~2;x;a~3;0.5;~4;1;'a'b~5;2;c~");

        assertThat(result.err()).contains("2 malformed records skipped, the first: line 3");
        assertThat(out("scan --json"))
                .isEqualTo(
                        "{'key':1,'value':{'price':1.125,'note':''}}~{'key':3,'value':{'price':0.5,'note':null}}~{'key':5,'value':{'price':2,'note':'c'}}~");
        String rows =
                IntStream.range(0, 10_002)
                        .mapToObj(i -> i + ";1.125~")
                        .collect(Collectors.joining());
        assertThat(refused("import - --key id", "id;price~" + rows + "0;0.5~"))
                .contains("line 2", "--decimal");
    }
}
