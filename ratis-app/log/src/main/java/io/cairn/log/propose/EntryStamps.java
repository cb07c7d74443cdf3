package io.cairn.log.propose;

import io.cairn.log.raft.RefusedException;
import io.cairn.statemachine.command.Batch;
import java.util.List;

/** Gives the leader's entries their time. Thread-safe; never blocks. */
@FunctionalInterface
public interface EntryStamps {
    /**
     * The time of an entry that is made now; see {@link io.cairn.statemachine.command.Entry}.
     *
     * @throws RefusedException if the time is not known yet
     */
    long timeMillis(List<Batch> batches) throws RefusedException;
}
