package io.cairn.tools.restore;

import io.cairn.consensus.StartRefusedException;
import io.cairn.server.machine.MachineFile;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.tools.ToolException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the code that may run the state machine's commands in a replay, and in the new cluster. Whoever can write a
 * backup can put code into it, so a restore runs that code only if the operator allows it.
 *
 * @param file the operator's own copy of the state machine. It is enough for a replay if the cluster ran only that
 *     file, or an embedded state machine
 * @param runsKeptCode whether the code that is stored in the backup may run. If false, the new cluster runs that code
 *     only once its peers are started with the same file, or once an operator activates it
 */
public record ReplayMachine(Optional<Path> file, boolean runsKeptCode) {
    /** No code may run. */
    public static final ReplayMachine NONE = new ReplayMachine(Optional.empty(), false);

    /** The code in the backup may run. */
    public static final ReplayMachine KEPT = new ReplayMachine(Optional.empty(), true);

    /** Only the code in this file may run. */
    public static ReplayMachine of(Path file) {
        return new ReplayMachine(Optional.of(file), false);
    }

    @Nullable
    MachineFile load() {
        try {
            return file.isEmpty() ? null : MachineFile.load(file.get());
        } catch (StartRefusedException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Loads the file, and returns a factory for the drivers that run this code. */
    Function<ReplayDriver.History, ReplayDriver> drivers() {
        MachineFile loaded = load();
        return history -> new ReplayDriver(loaded, runsKeptCode, history);
    }
}
