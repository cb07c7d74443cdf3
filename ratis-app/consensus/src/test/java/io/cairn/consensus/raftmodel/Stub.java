package io.cairn.consensus.raftmodel;

import java.lang.reflect.Proxy;
import java.util.function.BiFunction;

/** Implements the few methods of a wide interface that the code under test calls. */
final class Stub {
    private Stub() {}

    /** @param methods gets the name and the arguments of each call, and returns its result */
    static <T> T of(Class<T> type, BiFunction<String, Object[], Object> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
    }

    static Object unknown(String method) {
        throw new UnsupportedOperationException("the simulation does not model " + method);
    }
}
