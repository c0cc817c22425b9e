package dev.logkv;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The earlier names of a renamed record component, under which {@link Codec#ofNamedRecord} also
 * reads it. It is always written under its present name.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface FormerNames {

    /** Returns the names, as they may occur in stored values. */
    String[] value();
}
