package io.cairn.chaos.mutant;

import java.util.List;
import java.util.function.Function;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.pool.TypePool;

/**
 * A deliberately injected bug.
 *
 * @param name its command-line name
 * @param description a description of the mutated peer's behaviour
 * @param violatesGuarantee whether it violates a guarantee. Otherwise it is stress that peers must tolerate.
 * @param changes the code changes that implement it
 */
public record Mutant(String name, String description, boolean violatesGuarantee, List<MethodChange> changes) {
    public Mutant {
        changes = List.copyOf(changes);
    }

    /**
     * A change to one method of the peer.
     *
     * @param type the class's binary name
     * @param method the method's name, which must match exactly one method
     * @param how rewrites the class
     */
    record MethodChange(String type, String method, How how) {
        /** Rewrites a class using type descriptions only, without loading any of the peer's classes. */
        interface How {
            DynamicType.Builder<?> apply(DynamicType.Builder<?> original, TypePool types);
        }

        /** Wraps the method in the advice. */
        static MethodChange around(String type, String method, Class<?> advice) {
            return new MethodChange(
                    type,
                    method,
                    (original, types) -> original.visit(Advice.to(advice).on(ElementMatchers.named(method))));
        }

        /** Replaces the method's body. */
        static MethodChange instead(String type, String method, Function<TypePool, Implementation> body) {
            return new MethodChange(
                    type,
                    method,
                    (original, types) ->
                            original.method(ElementMatchers.named(method)).intercept(body.apply(types)));
        }
    }
}
