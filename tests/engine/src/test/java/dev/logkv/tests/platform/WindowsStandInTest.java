package dev.logkv.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.standin.StandIn;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs {@link WindowsRulesTest} in every build, in a child JVM that imitates Windows. */
@Tag("slow")
@Tag("portable")
@EnabledOnOs(OS.LINUX)
class WindowsStandInTest {

    @Test
    void windowsRules_onStandIn_allPass() throws IOException {
        long tests =
                Stream.of(WindowsRulesTest.class.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(Test.class))
                        .count();
        assertThat(OtherSystemsTest.run(StandIn.WINDOWS, "WindowsRulesTest#.*"))
                .isEqualTo(tests + " tests passed");
    }
}
