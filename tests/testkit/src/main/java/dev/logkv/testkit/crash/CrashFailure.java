package dev.logkv.testkit.crash;

import java.util.stream.Collectors;

/**
 * Reports an incorrect recovery from a crash image, with the workload, seed and command that
 * reproduce it.
 */
public final class CrashFailure extends AssertionError {

    private static final long serialVersionUID = 1L;

    CrashFailure(CrashWorkload workload, String image, String boundary, Throwable cause) {
        super(describe(workload, image, boundary, cause), cause);
    }

    private static String describe(
            CrashWorkload workload, String image, String boundary, Throwable cause) {
        String actions =
                workload.actions().stream()
                        .map(action -> "    " + action)
                        .collect(Collectors.joining("\n"));
        return """
        workload '%s', seed %s, image %s, before %s: %s
          actions:
        %s
          again: ./dev test CrashTest '-Dlogkv.only=%s' -Dlogkv.seed=%s\
        """
                .formatted(
                        workload.name(),
                        workload.seed(),
                        image,
                        boundary,
                        cause.getMessage() == null ? cause : cause.getMessage(),
                        actions,
                        workload.name(),
                        workload.seed());
    }
}
