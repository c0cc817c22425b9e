package dev.logkv.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.logkv.cli.record.BadRecordException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The length limit of a field, made small enough to be reached. */
class CsvParserTest {

    private static final int LIMIT = 256 << 10;

    @ParameterizedTest
    @ValueSource(strings = {"1,", "1,\"", "1,\"a\"b"})
    void fieldAboveTheLimit_endsTheFile(String start) throws Exception {
        CsvParser rows = rows("id,v\n" + start + "x".repeat(2 * LIMIT) + "\n2,y\n");
        rows.next();

        BadRecordException failure = catchThrowableOfType(BadRecordException.class, rows::next);
        if (start.endsWith("b")) { // bad syntax first, then too long to skip
            failure = catchThrowableOfType(BadRecordException.class, rows::next);
        }

        assertThat(failure).hasMessageStartingWith("line 2: longer than the limit");
        assertThat(failure.isFinal()).isTrue();
    }

    @Test
    void strayQuote_inAFileAboveTheLimit_costsItsOwnLine() throws Exception {
        CsvParser rows = rows("1,\"a\n" + "2,b\n".repeat(LIMIT));

        BadRecordException failure = catchThrowableOfType(BadRecordException.class, rows::next);

        assertThat(failure).hasMessageStartingWith("line 1: a quote is not closed");
        assertThat(rows.next()).extracting(CsvRow::size).isEqualTo(2);
        assertThat(rows.place()).isEqualTo("line 2");
    }

    /** Reads in small parts, as from a pipe, so that no read ends exactly at the limit. */
    private static CsvParser rows(String text) {
        var in =
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)) {
                    @Override
                    public synchronized int read(byte[] target, int offset, int size) {
                        return super.read(target, offset, Math.min(size, 1_000));
                    }
                };
        var layout =
                new CsvLayout(',', 0, false, CsvDialect.of(text, ',', false, new ReadOptions()));
        return new CsvParser(
                new CsvText(in, LIMIT, layout.dialect()), layout, new QuoteCheck(layout, false));
    }
}
