package io.cairn.spring;

import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Delivery;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.common.Codec;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean method as the handler of a {@link CursorConsumer}, which runs for as long as the application context
 * does.
 *
 * <pre>
 * &#64;CairnListener(prefix = "order/", cursor = "billing")
 * Op bill(LogRecord order) {
 *     return Op.append("invoices", invoiceFor(order));
 * }
 * </pre>
 *
 * <p>The method takes a {@link LogRecord} or a decoded value, optionally followed by a {@link Delivery}. To process batches, it takes a list of records or values instead. A value is decoded by the {@link Codec} bean of its type. Without such a bean, a string is decoded as UTF-8, and a record by {@code RecordCodec} of {@code cairn-json}. It returns nothing, an {@link Op},
 * or a list of operations. The operations are committed together with the cursor. All attributes may contain property
 * placeholders such as <code>${billing.log}</code>.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface CairnListener {
    /** The name of the cursor. Set either this attribute or {@link #queue}. */
    String cursor() default "";

    /** The name of a work queue. The method then takes a {@link io.cairn.client.Job}, or a record or value that a job may follow. */
    String queue() default "";

    /** The name of the log to consume. Set either this attribute or {@link #prefix}. */
    String log() default "";

    /** The prefix of the logs to consume. Set either this attribute or {@link #log}. */
    String prefix() default "";

    /** The tag of the records to consume, or empty for all records. */
    String tag() default "";

    /** The name of a bean of type {@link ConsumerOptions}, or empty for the default options. The properties {@code cairn.listener.*} and {@code cairn.listeners.CURSOR.*} override them. */
    String options() default "";
}
