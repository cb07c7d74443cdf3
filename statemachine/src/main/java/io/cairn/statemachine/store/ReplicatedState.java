package io.cairn.statemachine.store;

import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.TokenKey;
import io.cairn.statemachine.command.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What applying and reading need of the {@link Store}, which documents the methods. The simulation has one in memory. */
public interface ReplicatedState {
    Position position();

    Position published();

    List<BatchResult> apply(Position position, long timeMillis, List<Batch> batches);

    void applyConfiguration(Position position, Configuration configuration);

    void advance(Position position);

    @Nullable
    DedupEntry dedupEntry(long id);

    View view();

    @Nullable
    TokenKey tokenKey();
}
