package dev.logkv.engine.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the order of a continuous backup's steps. */
class StepTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # log,   work,      stop,    further facts,        next
                    TAILED,  NONE,      NONE,    nothing,              DONE
                    TAILED,  NONE,      NONE,    copy base audit,      BEGIN_COPY
                    COPYING, UPLOADED,  NONE,    copy base audit,      COPY
                    TAILED,  NONE,      NONE,    base audit,           BEGIN_BASE
                    TAILED,  NONE,      NONE,    audit,                PRUNE
                    GAP,     NONE,      NONE,    audit,                BEGIN_BASE
                    TAILED,  UPLOADING, NONE,    copy,                 BEGIN_COPY
                    TAILED,  UPLOADING, NONE,    nothing,              UPLOAD
                    TAILED,  UPLOADED,  NONE,    nothing,              COMMIT_BASE
                    GAP,     COMMITTED, NONE,    base,                 PRUNE
                    TAILED,  DELETING,  NONE,    copy,                 BEGIN_COPY
                    GAP,     DELETING,  NONE,    base,                 DELETE
                    GAP,     FINISHED,  NONE,    copy base,            DONE
                    TAILED,  UPLOADING, PENDING, owed,                 BEGIN_COPY
                    TAILED,  FINISHED,  PENDING, nothing,              BEGIN_COPY
                    GAP,     UPLOADING, PENDING, copy,                 UPLOAD
                    GAP,     COMMITTED, PENDING, owed,                 BEGIN_BASE
                    GAP,     DELETING,  PENDING, nothing,              BEGIN_BASE
                    TAILED,  UPLOADING, COVERED, copy base audit,      DONE
                    TAILED,  UPLOADING, COVERED, copy owed,            UPLOAD
                    TAILED,  NONE,      COVERED, owed,                 BEGIN_BASE
                    TAILED,  COMMITTED, COVERED, owed,                 PRUNE
                    COPYING, UPLOADING, EXPIRED, copy base audit owed, DONE
                    GAP,     NONE,      NONE,    full copy base,       RECLAIM
                    TAILED,  NONE,      PENDING, full,                 RECLAIM
                    GAP,     NONE,      EXPIRED, full,                 FAIL
                    GAP,     NONE,      NONE,    failed copy base,     FAIL
                    TAILED,  NONE,      COVERED, failed,               FAIL
                    """)
    void next(Step.Log log, Step.Work work, Step.Stop stop, String due, Step next) {
        var facts =
                new Step.Facts(
                        log,
                        work,
                        stop,
                        due.contains("full")
                                ? Step.Failure.FULL
                                : due.contains("failed") ? Step.Failure.FINAL : Step.Failure.NONE,
                        due.contains("copy"),
                        due.contains("base"),
                        due.contains("owed"),
                        due.contains("audit"));

        assertThat(Step.next(facts)).isEqualTo(next);
    }
}
