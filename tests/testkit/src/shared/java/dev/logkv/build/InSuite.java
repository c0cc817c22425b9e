package dev.logkv.build;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Marks a test that needs other programs or much time, and runs only in {@code ./dev suite NAME},
 * which sets {@code -Dlogkv.suite=NAME}. Elsewhere it is reported as skipped, so the gate notices a
 * test that none of its parts runs.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(InSuite.Condition.class)
public @interface InSuite {

    /** The suite's name, as {@code ./dev} lists it. */
    String value();

    /** Enables the tests of the running suite. */
    final class Condition implements ExecutionCondition {

        public static boolean isRunning(String suite) {
            return suite.equals(System.getProperty("logkv.suite"));
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return AnnotationSupport.findAnnotation(context.getElement(), InSuite.class)
                    .map(InSuite::value)
                    .filter(suite -> !isRunning(suite))
                    .map(suite -> ConditionEvaluationResult.disabled("suite " + suite))
                    .orElse(ConditionEvaluationResult.enabled("not limited to another suite"));
        }
    }
}
