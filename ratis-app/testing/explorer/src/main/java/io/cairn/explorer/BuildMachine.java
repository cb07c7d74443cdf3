package io.cairn.explorer;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * The state machine of the explorer's peers. Each command is a key. The state machine puts that key with the name of
 * its build as the value, and returns the same name as the result. If a command is ever replayed with different code, a
 * value that a client has seen therefore changes.
 */
public final class BuildMachine implements StateMachine {
    /**
     * A command with this prefix is slow to apply, so that a few such commands make replaying the Raft log more
     * expensive than installing a snapshot.
     */
    static final String SLOW = "slow";

    private static final long SLOW_NANOS = 20_000_000;
    private static final String BUILD = "build";

    private final Bytes build;

    /** Reads the name of its build from its jar. */
    public BuildMachine() throws IOException {
        try (InputStream in = Objects.requireNonNull(BuildMachine.class.getResourceAsStream("/" + BUILD))) {
            build = Bytes.unsafeWrap(in.readAllBytes());
        }
    }

    /** Replaces the jar with a build of the given name. */
    static void write(Path jar, String build) throws IOException {
        String classFile = BuildMachine.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(bytes);
                InputStream code = Objects.requireNonNull(BuildMachine.class.getResourceAsStream("/" + classFile))) {
            out.putNextEntry(new JarEntry(classFile));
            code.transferTo(out);
            out.putNextEntry(new JarEntry(BUILD));
            out.write(Bytes.utf8(build).unsafeArray());
        }
        DurableFiles.replace(jar, ".tmp", bytes.toByteArray());
    }

    @Override
    public Bytes apply(Bytes key, Transaction transaction) {
        if (key.text().startsWith(SLOW)) {
            LockSupport.parkNanos(SLOW_NANOS);
        }
        transaction.shared().put(key, build);
        return build;
    }
}
