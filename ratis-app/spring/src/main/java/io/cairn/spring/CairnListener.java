package io.cairn.spring;

import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.common.Preview;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a bean the handler of a {@link CursorConsumer}, which runs for as long as the application context does. The method takes
 * a {@link LogRecord}, or a list of them for batches. It returns nothing, an {@link Op}, or a list of operations to commit together with the
 * cursor. The texts may contain placeholders such as <code>${billing.log}</code>.
 */
@Preview
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface CairnListener {
    /** The name of the cursor. */
    String cursor();

    /** The log to consume. Give either this or {@link #prefix}. */
    String log() default "";

    /** The prefix of the logs to consume. */
    String prefix() default "";

    /** The name of a bean of type {@link ConsumerOptions}; empty for the defaults. */
    String options() default "";
}
