package dev.logkv;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the components that were removed from a record. {@link Codec#ofNamedRecord} skips them
 * in stored values, and rejects any other unknown component.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RemovedComponents {

    /** Returns the names of the removed components that may occur in stored values. */
    String[] value();
}
