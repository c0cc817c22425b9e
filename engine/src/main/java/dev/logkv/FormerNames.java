package dev.logkv;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the earlier names of a renamed record component. {@link Codec#ofNamedRecord} also reads
 * the component under these names, but always writes its current name.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD}) // FIELD is for Kotlin
public @interface FormerNames {

    /** Returns the earlier names that may occur in stored values. */
    String[] value();
}
