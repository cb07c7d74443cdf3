package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/**
 * Makes the watches that are open during a snapshot install go silent. Their streams stay open, they receive no wrong
 * events, and new watches work. The class is public because the instrumented code calls it. Thread-safe.
 */
public final class WatchForgotten {
    static final Mutant MUTANT = new Mutant(
            "watch-forgotten",
            "watches that are open while a snapshot is installed receive no more events",
            true,
            List.of(
                    MethodChange.around("io.cairn.store.Store", "installed", WatchForgotten.class),
                    MethodChange.around("io.cairn.server.etcd.watch.WatchCursors", "add", Made.class),
                    MethodChange.around("io.cairn.server.etcd.watch.EventBroadcaster", "collect", Silence.class),
                    MethodChange.around(
                            "io.cairn.server.etcd.watch.WatchDispatcher", "sendRequestedProgress", NoProgress.class)));

    private static final AtomicInteger INSTALLS = new AtomicInteger();

    /** The number of snapshot installs before each watch was created. */
    private static final Map<Object, Integer> WATCHES = Collections.synchronizedMap(new WeakHashMap<>());

    private WatchForgotten() {}

    @Advice.OnMethodEnter
    static void enter() {
        installed();
    }

    /** Records that a snapshot install is about to replace the state. */
    public static void installed() {
        INSTALLS.incrementAndGet();
    }

    public static boolean anyInstall() {
        return INSTALLS.get() > 0;
    }

    public static void made(Object watch) {
        WATCHES.put(watch, INSTALLS.get());
    }

    /** Returns whether the watch was open during an install. */
    public static boolean forgot(Object watch) {
        return WATCHES.getOrDefault(watch, INSTALLS.get()) < INSTALLS.get();
    }

    static final class Made {
        private Made() {}

        @Advice.OnMethodExit
        static void exit(@Advice.Return(typing = Typing.DYNAMIC) Object watch) {
            made(watch);
        }
    }

    static final class Silence {
        private Silence() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter(@Advice.Argument(value = 0, typing = Typing.DYNAMIC) Object watch) {
            return forgot(watch);
        }
    }

    /** Suppresses progress responses, which would claim that no events were missed. */
    static final class NoProgress {
        private NoProgress() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return anyInstall();
        }
    }
}
