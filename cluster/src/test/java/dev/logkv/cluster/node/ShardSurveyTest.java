package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.server.ClusterBackups.Period;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the arithmetic of periods. The CLI's {@code ClusterRestoreTest} uses real backups. */
class ShardSurveyTest {
    @Test
    void intersection_hasOnlyTheTimesOfBoth_andJoinsOverlappingTimelines() {
        List<Backup.Span> spans = List.of(span(25, 40), span(0, 10), span(8, 15));

        assertThat(ShardSurvey.intersection(List.of(period(5, 30), period(50, 60)), spans))
                .containsExactly(period(5, 15), period(25, 30));
    }

    private static Backup.Span span(int first, int last) {
        return new Backup.Span(1, 0, Instant.ofEpochSecond(first), 0, Instant.ofEpochSecond(last));
    }

    private static Period period(int first, int last) {
        return new Period(Instant.ofEpochSecond(first), Instant.ofEpochSecond(last));
    }
}
