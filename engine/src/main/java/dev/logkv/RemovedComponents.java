package dev.logkv;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The components that a record no longer has. {@link Codec#ofNamedRecord} skips them in stored
 * values, and refuses any other component that it does not know.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RemovedComponents {

    /** Returns the names, as they may occur in stored values. */
    String[] value();
}
