package dev.logkv.engine.typed.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.engine.typed.bucket.IndexPolicy.Action;
import dev.logkv.engine.typed.bucket.IndexPolicy.Evidence;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the table of docs/internals/typed-buckets.md. */
class IndexPolicyTest {

    private static final long TOKEN = 7;

    @ParameterizedTest
    @CsvSource({
        "'',                  NONE,      KEEP",
        "unbuilt,             NONE,      KEEP",
        "undeclared,          NONE,      DROP",
        "absent,              NONE,      REBUILD",
        "version,             ACCEPTED,  REBUILD",
        "unique,              NONE,      REBUILD",
        "token,               NONE,      COMPARE",
        "token,               ACCEPTED,  COMPARE",
        "token,               EQUAL,     KEEP",
        "token,               DIFFERENT, REBUILD",
        "token unbuilt,       ACCEPTED,  REBUILD",
        "token deferred,      NONE,      REBUILD",
        "fingerprint,         NONE,      COMPARE",
        "fingerprint,         ACCEPTED,  KEEP",
        "fingerprint deferred, NONE,     COMPARE",
        "fingerprint unbuilt, NONE,      REBUILD",
        "'',                  SUSPECT,   COMPARE",
        "trial,               NONE,      COMPARE",
    })
    void decide_forEachDeviationFromACorrectIndex_followsTheTable(
            String deviations, Evidence evidence, Action expected) {
        var codecs = new RecordCodecs<>("b", KeyCodec.ofLong(), Codec.ofString(), 1);
        codecs = deviations.contains("trial") ? codecs.converting((key, value) -> value) : codecs;
        Index<String, String> index = Index.of("i", KeyCodec.ofString(), value -> value);
        var built = new IndexDeclaration(codecs, index);
        IndexRow row = built.newRow(1, deviations.contains("token") ? Host.NO_TOKEN : TOKEN);
        row = built.fingerprinted(row, !deviations.contains("fingerprint"));
        row = deviations.contains("unbuilt") ? row : row.withNext(null);
        index = deviations.contains("version") ? index.version(2) : index;
        index = deviations.contains("unique") ? index.unique() : index;
        index = deviations.contains("deferred") ? index.deferred() : index;

        Action action =
                IndexPolicy.decide(
                        deviations.contains("undeclared")
                                ? null
                                : new IndexDeclaration(codecs, index),
                        deviations.contains("absent") ? null : row,
                        TOKEN,
                        evidence);

        assertThat(action).isEqualTo(expected);
    }
}
