package dev.logkv.tests.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.standin.StandIn;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Reruns tests that use the real disk in a child JVM whose file system imitates Windows or macOS. A
 * few always run, and a {@link Budget} adds one class per seed. {@code -Dlogkv.only} replaces the
 * few with the tests whose {@code Class#method} it matches.
 */
@Tag("slow")
class OtherSystemsTest {

    private static final String QUICK =
            "(OpenStoreOperationsTest|DiskFileSystemContractTest|ChangeFeedTest#bulkLoad"
                    + "|StoreLockTest#sync).*";

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void realDiskTests_onStandIn_pass(StandIn system) throws IOException {
        Budget budget = Budget.startShare(0, StandIn.values().length);
        assertThat(run(system, Objects.requireNonNullElse(Effort.only(), QUICK)))
                .doesNotStartWith("0 ");
        Seeds.run(
                0,
                budget,
                seed -> {
                    List<Class<?>> all = Runner.classes(Pattern.compile(".*"));
                    run(system, all.get(Math.floorMod(seed, all.size())).getSimpleName() + "#.*");
                });
    }

    /** Runs the selected tests at their ordinary length, and returns the child's summary. */
    static String run(StandIn system, String selection) throws IOException {
        List<String> options = new ArrayList<>(system.jvmOptions());
        options.addAll(List.of("-Xmx1g", "-Dlogkv.root=" + System.getProperty("logkv.root")));
        options.addAll(List.of("-Dlogkv.seconds=0", "-Dlogkv.effort=", "-Dlogkv.only=.*"));
        try (ChildJvm child = ChildJvm.start(Runner.class, options, selection)) {
            List<String> report = child.lines();
            assertThat(child.exitCode())
                    .as("%s\nagain with '-Dlogkv.only=%s'", String.join("\n", report), selection)
                    .isZero();
            System.out.println(system + ", " + selection + ": " + report.getLast());
            return report.getLast();
        }
    }

    /**
     * Runs the selected tests of the classes that have a {@link TempDir}. The suite {@code wine}
     * uses it too. The arguments are the selection and, optionally, a tag to omit.
     */
    static final class Runner {
        public static void main(String[] arguments) {
            Pattern selection = Pattern.compile(arguments[0]);
            String omitted = arguments.length > 1 ? arguments[1] : "no-such-tag";
            PostDiscoveryFilter filter =
                    test ->
                            FilterResult.includedIf(
                                    test.getSource().orElse(null) instanceof MethodSource method
                                            && isSelected(method, selection));
            var classes = classes(selection).stream().map(DiscoverySelectors::selectClass).toList();
            var listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(classes)
                                    .filters(filter, TagFilter.excludeTags(omitted))
                                    .build(),
                            listener,
                            new Progress());
            var summary = listener.getSummary();
            summary.printFailuresTo(new PrintWriter(System.out, true, UTF_8), 12);
            System.out.println(summary.getTestsSucceededCount() + " tests passed");
            System.exit(summary.getTotalFailureCount() == 0 ? 0 : 1);
        }

        /** Prints each class with its duration. */
        private static final class Progress implements TestExecutionListener {
            private long startNanos = System.nanoTime();

            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                if (test.getSource().orElse(null) instanceof ClassSource) {
                    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
                    System.out.println(test.getDisplayName() + " took " + seconds + " s");
                    startNanos = System.nanoTime();
                }
            }
        }

        static List<Class<?>> classes(Pattern selection) {
            return ReflectionSupport.streamAllClassesInPackage(
                            "dev.logkv", Runner::usesDisk, name -> mayBeSelected(name, selection))
                    .sorted(Comparator.comparing(Class::getName))
                    .toList();
        }

        /** Decides by the name alone, because loading every test class is slow. */
        private static boolean mayBeSelected(String className, Pattern selection) {
            Matcher prefix =
                    selection.matcher(className.substring(className.lastIndexOf('.') + 1) + "#");
            return className.endsWith("Test") && (prefix.matches() || prefix.hitEnd());
        }

        private static boolean usesDisk(Class<?> test) {
            return !AnnotationSupport.findAnnotatedFields(test, TempDir.class).isEmpty()
                    || Stream.of(test.getDeclaredMethods())
                            .flatMap(method -> Stream.of(method.getParameters()))
                            .anyMatch(parameter -> parameter.isAnnotationPresent(TempDir.class));
        }

        private static boolean isSelected(MethodSource method, Pattern selection) {
            String name = method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
            return selection.matcher(name).matches();
        }
    }
}
