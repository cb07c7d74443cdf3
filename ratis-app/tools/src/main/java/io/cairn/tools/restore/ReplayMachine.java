package io.cairn.tools.restore;

import io.cairn.consensus.StartRefusedException;
import io.cairn.server.machine.MachineFile;
import io.cairn.server.machine.Supervisor;
import io.cairn.store.model.CallId;
import io.cairn.tools.ToolException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that runs the commands of a replayed Raft log. It must be the one that the peers ran. It runs on
 * the calling thread, which needs as much stack as the peers gave it.
 *
 * @param file the peers' {@code --state-machine} file; empty if the cluster has no state machine
 * @param skipped the peers' {@code --skip-command} values, each of the form INDEX.N
 */
public record ReplayMachine(Optional<Path> file, List<String> skipped) {
    public static final ReplayMachine NONE = new ReplayMachine(Optional.empty(), List.of());

    public ReplayMachine {
        skipped = List.copyOf(skipped);
    }

    public static ReplayMachine of(Path file) {
        return new ReplayMachine(Optional.of(file), List.of());
    }

    @Nullable
    Supervisor load() {
        if (file.isEmpty()) {
            return null;
        }
        try {
            return new Supervisor(
                    MachineFile.load(file.get()).code(),
                    skipped.stream().map(CallId::parse).collect(Collectors.toSet()));
        } catch (StartRefusedException | IllegalArgumentException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }
}
