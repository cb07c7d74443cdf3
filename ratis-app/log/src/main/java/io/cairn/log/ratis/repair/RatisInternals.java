package io.cairn.log.ratis.repair;

import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Reflective access to Ratis 3.3.0 internals, for workarounds that have no alternative. Throws
 * {@link IllegalStateException} if another Ratis version uses different names.
 */
final class RatisInternals {
    private static final String OTHER_RATIS = "this is another Ratis than 3.3.0";

    private RatisInternals() {}

    /** Calls a method without parameters that throws nothing. */
    static Object call(Object target, String method) {
        try {
            Method found = target.getClass().getDeclaredMethod(method);
            found.setAccessible(true);
            return found.invoke(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(OTHER_RATIS, e);
        }
    }

    static void set(Object target, String field, Object value) {
        try {
            Field found = target.getClass().getDeclaredField(field);
            found.setAccessible(true);
            found.set(target, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(OTHER_RATIS, e);
        }
    }
}
