package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

/** Tests which of Ratis's log records an operator sees. */
class RatisLogFilterTest {

    private static final String APPENDER = "org.apache.ratis.grpc.server.GrpcLogAppender";

    private final RatisLogFilter filter = new RatisLogFilter();

    @Test
    void warnings_areShown_onlyAboutStorageOrFromOtherLibraries() {
        assertThat(shows(APPENDER, Level.WARNING, "peer is down", 0)).isFalse();
        assertThat(shows("org.apache.ratis.server.raftlog.Reader", Level.INFO, "read", 0))
                .isFalse();
        assertThat(shows("org.apache.ratis.server.raftlog.Reader", Level.WARNING, "torn", 0))
                .isTrue();
        assertThat(shows("io.netty.channel.Pipeline", Level.WARNING, "failed", 0)).isTrue();
    }

    @Test
    void error_thatRepeatsWithOtherNumbers_isShownOnceAMinute() {
        assertThat(shows(APPENDER, Level.SEVERE, "failed at index 7", 0)).isTrue();
        assertThat(shows(APPENDER, Level.SEVERE, "failed at index 12", 59)).isFalse();
        assertThat(shows(APPENDER, Level.SEVERE, "failed at index 13", 60)).isTrue();
        assertThat(shows(APPENDER, Level.SEVERE, "another failure", 61)).isTrue();
        assertThat(shows(APPENDER, Level.SEVERE, "failed at index 14", 62)).isFalse();
    }

    private boolean shows(String logger, Level level, String message, long second) {
        var record = new LogRecord(level, message);
        record.setLoggerName(logger);
        record.setInstant(Instant.ofEpochSecond(second));
        return filter.isLoggable(record);
    }
}
