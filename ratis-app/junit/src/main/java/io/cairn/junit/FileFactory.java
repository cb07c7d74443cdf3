package io.cairn.junit;

import io.cairn.consensus.StartRefusedException;
import io.cairn.server.machine.MachineFile;
import io.cairn.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Creates instances of the state machine in a jar or source file. Each JVM loads a version of the file once. */
record FileFactory(String path, String checksum) implements MachineFactory {
    private static final Map<String, Class<? extends StateMachine>> CLASSES = new ConcurrentHashMap<>();

    /** @throws IllegalArgumentException if a peer could not load the file */
    static FileFactory of(Path file) {
        MachineFile loaded = load(file);
        CLASSES.putIfAbsent(loaded.code().checksum(), loaded.instance().getClass());
        return new FileFactory(file.toAbsolutePath().toString(), loaded.code().checksum());
    }

    private static MachineFile load(Path file) {
        try {
            return MachineFile.load(file);
        } catch (StartRefusedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public StateMachine get() {
        try {
            return CLASSES.computeIfAbsent(
                            checksum, _ -> load(Path.of(path)).instance().getClass())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create the state machine of " + path, e);
        }
    }
}
