package io.cairn.consensus.control;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A disk or a thread of a {@link Host}, which takes some time for each task or hangs. */
final class Resource {
    private final Duration usual;
    private final List<Runnable> blocked = new ArrayList<>();
    private Duration latency;
    private boolean hung;

    Resource(Duration usual) {
        this.usual = usual;
        this.latency = usual;
    }

    /** @param state "ok", "hung", or a latency such as "700ms" */
    void set(String state) {
        hung = state.equals("hung");
        latency = hung || state.equals("ok") ? usual : Commands.duration(state);
        List<Runnable> resumed = List.copyOf(blocked);
        blocked.clear();
        resumed.forEach(Runnable::run);
    }

    void use(Scheduler process, Runnable then) {
        if (hung) {
            blocked.add(() -> use(process, then));
        } else {
            process.schedule(latency, then);
        }
    }
}
