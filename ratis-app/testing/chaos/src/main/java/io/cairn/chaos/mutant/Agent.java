package io.cairn.chaos.mutant;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Java agent: {@code -javaagent:cairn-chaos.jar=NAME[,NAME]} applies the named mutants to a peer. */
public final class Agent {
    private Agent() {}

    /**
     * Called by the JVM before the peer's main method. An exception here terminates the process.
     *
     * @param names comma-separated mutant names
     * @throws IllegalArgumentException if a name is unknown
     * @throws IllegalStateException if the code to mutate no longer exists
     */
    public static void premain(String names, Instrumentation peer) {
        List<Mutant> mutants =
                Arrays.stream(names.split(",")).map(Mutants::named).toList();
        Map<String, byte[]> rewritten = new HashMap<>();
        new Rewriting(ClassLoader.getSystemClassLoader())
                .of(mutants)
                .forEach((type, bytes) -> rewritten.put(type.replace('.', '/'), bytes));
        peer.addTransformer(new ClassFileTransformer() {
            @Override
            public byte @Nullable [] transform(
                    @Nullable ClassLoader loader,
                    String type,
                    @Nullable Class<?> redefined,
                    ProtectionDomain domain,
                    byte[] original) {
                return rewritten.get(type);
            }
        });
        mutants.forEach(mutant -> System.err.println("cairn: running with a deliberate bug: " + mutant.description()));
    }

    /** Returns the JVM flag that loads this code's own jar as the agent, with these comma-separated mutants. */
    public static String flag(String names) {
        try {
            Path jar = Path.of(Agent.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return "-javaagent:" + jar + "=" + names;
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
