package io.cairn.junit;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.SerializedLambda;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replays calls of a state machine in another JVM, on a new instance each time. Two instances in one JVM would agree on
 * the order of a {@code Map.of} and on identity hash codes, whereas two peers do not. One process serves all tests, and
 * exits with this JVM. Thread-safe.
 */
final class SecondJvm {
    /** The exit code of a process whose random iteration order is not the opposite of this JVM's order. */
    static final int SAME_ORDER = 3;

    /** Marks the beginning of the responses, after whatever a JVM or its agents print. */
    static final int READY = 0;

    /**
     * The maximum number of JVMs to start in search of one with the opposite iteration order. One in eight JVMs has
     * that order, so the limit is reached only on a JDK that iterates differently.
     */
    private static final int STARTS_MAX = 200;

    /**
     * The time allowed for starting a JVM and loading a state machine on a busy host. A peer allows ten seconds per
     * call.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static @Nullable SecondJvm running;

    private final Process process;
    private final ObjectOutputStream requests;
    private final ObjectInputStream responses;

    private SecondJvm(Process process) throws IOException {
        this.process = process;
        this.requests = new ObjectOutputStream(process.getOutputStream());
        requests.flush();
        this.responses = new ObjectInputStream(process.getInputStream());
    }

    /**
     * Serializes a factory. A constructor reference is replaced with the name of its class, so that the second JVM does
     * not initialize the class of the test.
     *
     * @throws IllegalArgumentException if the factory is not serializable
     */
    static byte[] serialize(MachineFactory factory) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object object) {
                return object instanceof SerializedLambda lambda && isFactory(lambda)
                        ? new ConstructorFactory(lambda.getImplClass().replace('/', '.'))
                        : object;
            }
        }) {
            out.writeObject(factory);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the factory of the state machine is sent to a second JVM, so it must not capture a "
                            + e.getMessage(),
                    e);
        }
        return bytes.toByteArray();
    }

    private static boolean isFactory(SerializedLambda lambda) {
        return lambda.getImplMethodKind() == MethodHandleInfo.REF_newInvokeSpecial
                && lambda.getCapturedArgCount() == 0
                && lambda.getFunctionalInterfaceClass().replace('/', '.').equals(MachineFactory.class.getName());
    }

    /** @throws AssertionError if the call has a different effect in the second JVM */
    static void requireSameEffect(String name, byte[] factory, TracedMachine.Trace trace) {
        if (trace.endedInStore()) {
            return;
        }
        for (String effect : replay(factory, trace.call())) {
            if (!effect.equals(trace.effect())) {
                throw new AssertionError(name
                        + " is not deterministic; does it use a clock, random numbers, a field, or the order of a"
                        + " Set.of or Map.of?\n"
                        + "  in this JVM: " + trace.call() + " " + trace.effect()
                        + "\n  in another:  " + trace.call() + " " + effect);
            }
        }
    }

    private static synchronized String[] replay(byte[] factory, RecordedCall call) {
        try {
            SecondJvm jvm = running == null ? start() : running;
            running = null;
            String[] effects = jvm.exchange(factory, call);
            running = jvm;
            return effects;
        } catch (IOException | ClassNotFoundException e) {
            throw new AssertionError("the second JVM exited or hung while it replayed " + call, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the second JVM started", e);
        }
    }

    private String[] exchange(byte[] factory, RecordedCall call) throws IOException, ClassNotFoundException {
        Future<?> timeout = killLater(process);
        try {
            requests.writeObject(factory);
            requests.writeObject(call);
            requests.reset();
            requests.flush();
            return (String[]) responses.readObject();
        } finally {
            timeout.cancel(false);
        }
    }

    private static Future<?> killLater(Process process) {
        return CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
    }

    private static SecondJvm start() throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-ea",
                        ReplayMain.class.getName(),
                        ReplayMain.iterationOrder())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("CLASSPATH", classPath());
        for (int starts = 0; starts < STARTS_MAX; starts++) {
            Process process = builder.start();
            Future<?> timeout = killLater(process);
            try {
                if (skipToResponses(process.getInputStream())) {
                    return new SecondJvm(process);
                }
                if (process.waitFor() != SAME_ORDER) {
                    break;
                }
            } finally {
                timeout.cancel(false);
            }
        }
        throw new IllegalStateException(
                "cannot start a second JVM with " + builder.command() + " and the class path " + classPath());
    }

    private static boolean skipToResponses(InputStream in) throws IOException {
        int next;
        do {
            next = in.read();
        } while (next > READY);
        return next == READY;
    }

    /**
     * Collects the class path from several sources, because test launchers differ in where they put the test classes.
     */
    private static String classPath() {
        List<String> entries = new ArrayList<>(
                List.of(System.getProperty("java.class.path", ""), System.getProperty("jdk.module.path", "")));
        for (ClassLoader loader = Thread.currentThread().getContextClassLoader();
                loader != null;
                loader = loader.getParent()) {
            if (loader instanceof URLClassLoader urls) {
                Stream.of(urls.getURLs())
                        .filter(url -> url.getProtocol().equals("file"))
                        .forEach(url ->
                                entries.add(Path.of(URI.create(url.toString())).toString()));
            }
        }
        entries.removeIf(String::isEmpty);
        return String.join(File.pathSeparator, entries);
    }
}
