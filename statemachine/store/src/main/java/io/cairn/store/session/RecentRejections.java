package io.cairn.store.session;

import io.cairn.statemachine.Rejection;
import io.cairn.store.command.Command.RequestId;
import io.cairn.store.command.Outcome;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The reasons for the state machine's latest rejections, for clients that retry. The reasons are not replicated: a
 * reason may differ between peers, for example if it names a time or an object, and a row that differs would count as
 * corruption. Apply thread only.
 */
public final class RecentRejections {
    /** The number of reasons kept, which take at most 1 MB. It is enough because a retry follows within seconds. */
    static final int KEPT = 1024;

    /**
     * The reason reported to a retry if the original was lost to a restart, a snapshot install or many later
     * rejections.
     */
    static final String FORGOTTEN = "rejected in an earlier attempt";

    private final Map<RequestId, Rejection> rejections = new LinkedHashMap<>();

    void remember(RequestId id, Outcome outcome) {
        if (outcome instanceof Outcome.Failed failed && failed.cause() instanceof Rejection rejection) {
            rejections.put(id, rejection);
            if (rejections.size() > KEPT) {
                rejections.remove(rejections.keySet().iterator().next());
            }
        }
    }

    /** The stored outcome of a request, with the reason if it is a rejection that is still known. */
    Outcome explain(RequestId id, Outcome stored) {
        Rejection known = rejections.get(id);
        return known != null && stored instanceof Outcome.Failed failed
                ? new Outcome.Failed(failed.revision(), known)
                : stored;
    }
}
