package io.cairn.store;

import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of the store as of one applied entry. These values are kept in memory, so reading them needs no {@link
 * View}. Immutable.
 */
public sealed interface StoreStatus permits PublishedState {
    /** Returns the ID of the last applied entry, whether or not that entry changed anything. */
    EntryId lastEntry();

    /** Returns the revision of the keys. */
    long revision();

    /** Returns the cluster time in milliseconds since the epoch, or 0 before the first entry with commands. */
    long timeMillis();

    /** Returns the active alarms. */
    List<Alarm> alarms();

    /** Returns the status of the full corruption checks. */
    CheckStatus checks();

    /** Returns the key that signs tokens, or null if authentication is disabled. */
    @Nullable
    TokenKey tokenKey();

    /** Returns the active versions of the cluster and of its state machine. */
    Versions versions();

    /** Returns the code and the suspension of the state machine. */
    MachineState machine();

    /** Returns the row that deduplicates the batches of a peer, or null if that peer is not a member. */
    @Nullable
    DedupEntry dedupEntry(long id);
}
