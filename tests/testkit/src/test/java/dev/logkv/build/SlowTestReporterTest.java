package dev.logkv.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SlowTestReporterTest {

    @Test
    void quickClass_overItsLimit_isNamed() {
        assertThat(reports(Quick.class, 10)).isEmpty();
        assertThat(reports(Quick.class, 11))
                .singleElement()
                .asString()
                .contains("SlowTestReporterTest$Quick took 11 s", "tag it \"slow\"");
    }

    @Test
    void slowClass_hasAHigherLimit() {
        assertThat(reports(Slow.class, 90)).isEmpty();
        assertThat(reports(Slow.class, 91)).singleElement().asString().contains("\"long\"");
    }

    /** Runs a class under a clock that advances by the given time between two readings. */
    private static List<String> reports(Class<?> tests, long seconds) {
        var nanos = new AtomicLong();
        List<String> lines = new ArrayList<>();
        LauncherFactory.create(
                        LauncherConfig.builder()
                                .enableTestExecutionListenerAutoRegistration(false)
                                .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(tests))
                                .build(),
                        new SlowTestReporter(
                                () -> nanos.getAndAdd(TimeUnit.SECONDS.toNanos(seconds)),
                                lines::add));
        return lines;
    }

    /** An input of the tests above. The build runs no static nested class by itself. */
    static class Quick {
        @Test
        void passes() {}
    }

    @Tag("slow")
    static class Slow extends Quick {}
}
